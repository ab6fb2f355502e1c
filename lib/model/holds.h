#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "lib/model/graph.h"

/// Which actions of a plan must wait, because the plan was made while other work was unfinished.
/// Decision 0032 gives the rules and the argument for their safety.
namespace systole::model {

/// An operation or fencing that is in flight, or that an earlier plan is still going to start.
struct UnfinishedWork {
  std::string resource;  ///< as the executor knows it; empty for a fencing
  std::string task;
  std::string node;
  /// The other nodes that it involves: the holder of a remote node's connection, and the two ends
  /// of a migration.
  std::vector<std::string> other_nodes{};
};

/// The work that an action of the kind kResource or kFence is.
UnfinishedWork work_of(const GraphAction& action);

struct Holds {
  /// For each synapse: the index of the unfinished work that it waits for. The index after the last
  /// one stands for actions of the plan itself.
  std::vector<std::optional<std::size_t>> waits_for;
  /// Some actions wait for probes or connections of the plan itself, so another plan must follow.
  bool awaits_own_actions = false;
  /// The synapses that count as done although they do not run. They are probes on a remote node
  /// that is still being connected, of resources that are already running elsewhere.
  std::vector<std::size_t> skipped;
  /// The primitives whose planned state may be wrong, by configured id.
  std::set<std::string, std::less<>> uncertain;

  /// `resource` may have the number of an instance.
  bool is_uncertain(std::string_view resource) const;
};

/// The cost is linear in the sizes of the graph, its ties and `work`.
Holds find_holds(const TransitionGraph& graph, const std::vector<UnfinishedWork>& work);

}  // namespace systole::model
