#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "policy/placement/placement.h"

namespace systole::policy {

bool has_fail_counts(const Node& node);

/// Whether the primitive's fail count on the node has reached its migration-threshold.
bool has_reached_threshold(const Status& status, RscId id, NodeId node);

/// The nodes that primitives must avoid because of their fail counts. With failure-policy=retry,
/// such a ban gives way when the primitive can run nowhere else and its pause is over. Only a
/// placement shows that, so the caller places again for as long as an attempt is due.
class FailureBans {
 public:
  explicit FailureBans(const Status& status);

  struct Ban {
    RscId resource;
    NodeId node;
  };
  /// The bans that are in force, in the order of the nodes.
  std::vector<Ban> list() const;
  bool contains(RscId id, NodeId node) const { return in_force_.contains({id, node}); }

  /// The bans that are not in force, because the resource runs on that node again.
  const std::vector<Ban>& on_trial() const { return on_trial_; }
  /// The primitives with the retry policy that have bans, and that `placement` leaves without a
  /// node.
  std::vector<RscId> homeless(const Placement& placement) const;

  struct Attempt {
    RscId service;  ///< a top-level resource
    NodeId node;

    auto operator<=>(const Attempt&) const = default;
  };
  /// One more node for each service that `placement` leaves incomplete, if its attempt is due.
  /// Tells Status::next_change of the later attempts.
  std::vector<Attempt> due_attempts(const Placement& placement) const;
  void lift(const Attempt& attempt);
  /// The attempt is not offered again.
  void reject(const Attempt& attempt) { rejected_.insert(attempt); }

  /// When the top-level resources that wait in the final `placement` are tried again, in seconds
  /// since the epoch.
  std::map<RscId, std::int64_t> next_attempts(const Placement& placement) const;

 private:
  /// The available nodes that the policy could open to the service; none if it needs none.
  std::vector<NodeId> closed_nodes(const std::vector<Ban>& bans, const Placement& placement) const;

  const Status* status_;
  std::vector<Ban> on_trial_;
  std::set<Attempt> rejected_;
  std::vector<Ban> all_;
  std::set<std::pair<RscId, NodeId>> in_force_;
  std::map<RscId, std::vector<Ban>>
      retried_;  ///< the bans that may give way, by top-level resource
};

}  // namespace systole::policy
