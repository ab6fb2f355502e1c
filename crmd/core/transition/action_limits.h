#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "crmd/core/transition/coordination_state.h"
#include "lib/model/graph.h"
#include "lib/model/waits.h"

namespace systole::crmd {

/// How many more operations may be ordered now.
///
/// - In the cluster, batch-limit at a time.
/// - On a node, what it says itself (PCMK_node_action_limit), else node-action-limit, else twice
/// its
///   processors: timeouts are chosen for services that do not all start at once. Operations of a
///   remote node count for the node that holds its connection.
/// - From and to a node, migration-limit live migrations.
///
/// An operation counts from the moment that it is ordered, not from the order's delivery, until its
/// first result. To be made anew in each step; that costs as much as there is under way.
class ActionLimits {
 public:
  /// `graph` gives the limits; the operations of all transitions count against them.
  ActionLimits(const TransitionContext& state, const model::TransitionGraph& graph);

  /// Whether the executor of a member may be given one more operation.
  bool has_room(std::string_view node) const;
  /// Whether the action is a migration too many for one of its two nodes.
  bool holds_back_migration(const model::GraphAction& action) const;
  /// The limit that keeps the action from being ordered now, if any.
  std::optional<model::Wait> reached_by(const model::GraphAction& action) const;
  /// The action is ordered.
  void add(const model::GraphAction& action);

 private:
  using Counts = std::map<std::string, std::size_t, std::less<>>;

  std::size_t limit_of_node(std::string_view node) const;
  /// The end of the migration that is at its limit.
  std::optional<model::Text> full_end_of(const model::GraphAction& action) const;
  void add_in_flight(const InFlight& flight);

  const TransitionContext& state_;
  // 0: no limit.
  std::size_t batch_limit_;
  std::size_t node_limit_;
  std::size_t migration_limit_;
  std::size_t total_ = 0;
  Counts operations_;
  Counts migrations_;
};

}  // namespace systole::crmd
