#include "crmd/facts/node_losses.h"

#include <algorithm>

#include "crmd/prediction/prediction.h"
#include "lib/model/scalars.h"
#include "policy/status/queries.h"

namespace systole::crmd::facts {

using policy::NodeId;
using policy::RscId;

NodeLosses::NodeLosses(const policy::Plan& plan,
                       const std::vector<std::vector<Restriction>>& restrictions)
    : plan_(plan), status_(*plan.status), index_(status_), components_(index_.id_limit() + 1) {
  for (std::uint32_t i = 0; i < status_.resources.size(); ++i) {
    const policy::Resource& resource = status_.resources[i];
    Component& component = components_[component_of(RscId(i))];
    ++component.size;
    component.has_device |= resource.is_fence_device();
    component.is_intricate |= resource.is_bundle() || (resource.is_clone() && resource.unique) ||
                              resource.launcher || !resource.managed ||
                              (resource.is_clone() && resource.meta.contains("clone-min"));
    if (resource.is_bundle() || resource.is_remote_connection) is_separable_ = false;
    for (const Restriction& each : restrictions[i]) {
      if (status_.node(each.node).available()) component.closed.insert(each.node);
      component.may_split |= each.kind == Restriction::Kind::kPossible;
    }
  }
  for (const policy::Colocation& each : plan.placement->colocations) {
    if (!each.mandatory()) continue;
    Component& component = components_[component_of(each.dependent)];
    const bool may_be_left_behind = !each.influence || component.may_split;
    component.is_intricate |= each.score.value() < 0 || !each.node_attribute.empty() ||
                              each.primary_role == policy::Role::kUnpromoted ||
                              (may_be_left_behind && !component.closed.empty());
  }
  for (const policy::ApartSet& set : plan.placement->apart_sets) {
    for (const RscId id : set.members) components_[component_of(id)].is_intricate = true;
  }
  // The load of the other resources breaks ties, so a small cluster is planned as a whole.
  const bool is_small = status_.resources.size() * status_.nodes.size() <= kMostPlannedResources;
  if (is_small || status_.options.placement_strategy != policy::PlacementStrategy::kDefault)
    is_separable_ = false;
}

NodeLosses::Id NodeLosses::component_of(RscId id) const {
  return index_.of_resource(status_.resource(policy::top_of(status_, id, true)).id)
      .value_or(index_.id_limit());
}

bool NodeLosses::has_room(NodeId node, NodeId lost) const {
  if (status_.options.placement_strategy == policy::PlacementStrategy::kDefault) return true;
  const auto& unused = plan_.placement->node(node).capacity;
  return std::ranges::all_of(plan_.placement->node(lost).capacity, [&](const auto& left) {
    const auto total =
        model::leading_integer(status_.node(lost).utilization.value_or(left.first, ""));
    const auto found = std::ranges::find(unused, left.first, &std::pair<model::Text, int>::first);
    return total.value_or(0) <=
           std::int64_t{left.second} + (found == unused.end() ? 0 : found->second);
  });
}

bool NodeLosses::has_open_node(const Component& component, NodeId lost) const {
  // The connection of a remote node, or the host of a guest, may be lost too.
  return std::ranges::any_of(status_.node_order, [&](NodeId id) {
    const policy::Node& node = status_.node(id);
    return id != lost && node.available() && !node.is_remote_kind() &&
           !component.closed.contains(id) && has_room(id, lost);
  });
}

std::set<std::string> NodeLosses::simulate(std::optional<Id> component, NodeId lost) const {
  std::vector<bool> included(components_.size());
  for (Id id = 0; id < included.size(); ++id)
    included[id] = id == component || components_[id].has_device;
  const model::Snapshot& whole = *status_.snapshot;
  prediction::ClusterModel cluster(component ? index_.part_of(whole, included) : whole);
  cluster.complete_pending_operations();
  const policy::Node& node = status_.node(lost);
  if (node.is_remote_kind()) {
    // The plan would otherwise connect to it again.
    cluster.set_attribute(node.name, "standby", "true");
  } else {
    cluster.lose_node(node.name);
  }
  const prediction::Prediction end = settle(cluster, {.explain_steps = false});
  std::set<std::string> stopped;
  for (const prediction::Outage& outage : end.outages) {
    const auto id = policy::find_resource(status_, outage.resource);
    if (!id || outage.cause == prediction::OutageCause::kIntended) continue;
    stopped.emplace(status_.resource(policy::top_of(status_, *id, true)).id);
  }
  return stopped;
}

NodeLosses::Verdict NodeLosses::verdict(RscId service, NodeId lost) {
  const Id id = component_of(service);
  const Component& component = components_[id];
  if (!component.is_intricate && has_open_node(component, lost)) return Verdict::kSurvives;
  const std::pair key(is_separable_ ? std::optional(id) : std::nullopt, lost);
  if (!stopped_.contains(key)) {
    // Even the smallest plan has all nodes and the fence devices.
    const std::size_t cost = is_separable_ ? component.size + 4 : status_.resources.size();
    if (planned_ + cost > kMostPlannedResources) return Verdict::kUnknown;
    planned_ += cost;
    stopped_[key] = simulate(key.first, lost);
  }
  return stopped_[key].contains(std::string(status_.resource(service).id)) ? Verdict::kStops
                                                                           : Verdict::kSurvives;
}

}  // namespace systole::crmd::facts
