#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crmd/facts/restrictions.h"
#include "crmd/prediction/components.h"
#include "policy/view/readiness.h"

namespace systole::crmd::facts {

/// Asks the planner which services survive the loss of a node, if fencing works and the quorum
/// holds. Planning the whole cluster once for each node would be too slow for the status. So it
/// plans only if no other node is open to all resources that are connected with the service, and in
/// a large cluster only with those.
class NodeLosses {
 public:
  using Verdict = policy::view::Takeover::Verdict;

  /// `plan` outlives this. `restrictions` are those of find_restrictions().
  NodeLosses(const policy::Plan& plan, const std::vector<std::vector<Restriction>>& restrictions);

  /// `service` is a top-level resource. kUnknown if the plans would exceed kMostPlannedResources.
  Verdict verdict(policy::RscId service, policy::NodeId lost);

  /// Whether `node` has the capacity for everything that runs on `lost`.
  bool has_room(policy::NodeId node, policy::NodeId lost) const;

  /// The sum over all simulated losses. It is a count and not a time, so that all nodes agree.
  static constexpr std::size_t kMostPlannedResources = 300;

 private:
  using Id = prediction::Components::Id;
  struct Component {
    std::set<policy::NodeId> closed{};  ///< to at least one of its resources
    std::size_t size = 0;
    bool is_intricate = false;  ///< an open node does not prove that it survives
    bool may_split = false;     ///< a resource may go where its dependents cannot follow
    bool has_device = false;
  };

  /// The resources that are not configured share the last component.
  Id component_of(policy::RscId id) const;
  bool has_open_node(const Component& component, policy::NodeId lost) const;
  /// The top-level resources that stop. Without a component, it plans the whole cluster.
  std::set<std::string> simulate(std::optional<Id> component, policy::NodeId lost) const;

  const policy::Plan& plan_;
  const policy::Status& status_;
  prediction::Components index_;
  std::vector<Component> components_;
  bool is_separable_ = true;
  std::size_t planned_ = 0;
  std::map<std::pair<std::optional<Id>, policy::NodeId>, std::set<std::string>> stopped_;
};

}  // namespace systole::crmd::facts
