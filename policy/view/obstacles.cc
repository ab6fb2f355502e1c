// Services that run, but that a mirror, a director, the witness or another machine keeps from
// serving.

#include <algorithm>
#include <set>

#include "lib/base/strings.h"
#include "lib/model/address_conflict.h"
#include "lib/model/agent_traits.h"
#include "lib/model/balancer_report.h"
#include "lib/model/witness.h"
#include "policy/placement/placement.h"
#include "policy/status/queries.h"
#include "policy/view/leases.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

using NameSet = std::set<std::string>;

/// The top-level resources that must run with the top-level resource `top`. It does not follow
/// chains, because a service may share a node with another one without using its disk or servers.
NameSet dependents_of(const Plan& plan, RscId top) {
  const Status& status = *plan.status;
  NameSet ids;
  for (const Colocation& colocation : plan.placement->colocations) {
    if (!colocation.score.is_plus_infinity() || top_of(status, colocation.primary, true) != top)
      continue;
    const RscId dependent = top_of(status, colocation.dependent, true);
    if (dependent != top) ids.emplace(status.resource(dependent).id);
  }
  return ids;
}

/// Marks those of `services` that run only on `nodes`, and returns where they run.
NameSet obstruct(const NameSet& services, const NameSet& nodes, Obstacle obstacle, View& view) {
  NameSet used;
  const auto is_affected = [&](const std::string& node) { return nodes.contains(node); };
  for (Resource& resource : view.resources) {
    const bool is_meant = resource.parent ? view.resources[*resource.parent].obstacle == obstacle
                                          : services.contains(resource.id);
    if (!is_meant || resource.state > ResourceState::kPartial || !resource.should_run() ||
        !std::ranges::all_of(resource.nodes, is_affected)) {
      continue;
    }
    resource.obstacle = obstacle;
    resource.health = Health::kDown;
    if (!resource.parent) used.insert(resource.nodes.begin(), resource.nodes.end());
  }
  return used;
}

/// The primitives whose native agent has this role, by their configured ids.
std::map<std::string, RscId> primitives_with_role(const Status& status, model::AgentRole role) {
  std::map<std::string, RscId> found;
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    const policy::Resource& resource = status.resources[i];
    const model::AgentTraits traits = model::traits_of(resource.agent);
    if (traits.is_native && traits.is(role)) found.emplace(resource.base_id, RscId(i));
  }
  return found;
}

void mark_users_of_mirror(const Plan& plan, const MirrorCopy& copy, View& view) {
  const Status& status = *plan.status;
  NameSet services = {copy.mirror};
  for (const auto& [name, id] : primitives_with_role(status, model::AgentRole::kMirror)) {
    if (parameters_on(status, id, std::nullopt).value_or("resource", "") != copy.mirror) continue;
    services.merge(dependents_of(plan, top_of(status, id, true)));
  }
  obstruct(services, {copy.node}, Obstacle::kWritesWait, view);
}

void mark_users_of_director(const Plan& plan, const std::string& name, RscId id, View& view) {
  std::vector<UnservedDirector> directors;
  NameSet nodes;
  for (const Node& node : view.nodes) {
    const auto value = node.attributes.find(base::cat(model::kUnservedAttributePrefix, name));
    const auto runs_here = [&](const Resource& each) {
      return each.configured_id == name && each.state == ResourceState::kRunning &&
             std::ranges::count(each.nodes, node.name) > 0;
    };
    if (value == node.attributes.end() || value->second.empty() ||
        std::ranges::none_of(view.resources, runs_here))
      continue;
    directors.push_back({name, node.name, value->second});
    nodes.insert(node.name);
  }
  if (nodes.empty()) return;
  const RscId top = top_of(*plan.status, id, true);
  const policy::Resource& own = plan.status->resource(top);
  // A clone of directors gets its clients through an address that is placed with it.
  NameSet services = dependents_of(plan, top);
  if (services.empty() || !own.is_clone()) services.emplace(own.id);
  const NameSet used = obstruct(services, nodes, Obstacle::kNoRealServer, view);
  for (UnservedDirector& director : directors) {
    director.has_clients = used.contains(director.node);
    view.unserved_directors.push_back(std::move(director));
  }
}

void mark_held_services(const Status& status, View& view) {
  NameSet nodes;
  for (const policy::Node& node : status.nodes) {
    const auto report =
        model::parse_witness_report(node.attributes.value_or(model::kWitnessAttribute, ""));
    if (node.online && report && report->is_held) nodes.emplace(node.name);
  }
  if (nodes.empty()) return;
  NameSet services;
  for (const Service& service : view.services) {
    if (needs_lease(status, service.name)) services.insert(service.name);
  }
  obstruct(services, nodes, Obstacle::kHeld, view);
}

/// The service is only degraded, because its node wins clients back with each announcement.
void mark_disputed_address(const std::string& node, const model::AddressConflict& conflict,
                           View& view) {
  const auto found = std::ranges::find_if(view.resources, [&](const Resource& each) {
    return each.configured_id == conflict.resource && each.state == ResourceState::kRunning &&
           std::ranges::count(each.nodes, node) > 0;
  });
  if (found == view.resources.end()) return;
  view.disputed_addresses.push_back({conflict.resource, node, conflict.address, conflict.machine});
  for (Resource* each = &*found; each != nullptr;
       each = each->parent ? &view.resources[*each->parent] : nullptr)
    each->health = std::max(each->health, Health::kDegraded);
}

}  // namespace

void mark_obstacles(const Plan& plan, View& view) {
  for (const MirrorCopy& copy : view.mirror_copies) {
    if (blocks_writes(copy)) mark_users_of_mirror(plan, copy, view);
  }
  for (const auto& [name, id] : primitives_with_role(*plan.status, model::AgentRole::kDirector)) {
    mark_users_of_director(plan, name, id, view);
  }
  mark_held_services(*plan.status, view);
  for (const policy::Node& node : plan.status->nodes) {
    for (const model::AddressConflict& conflict : model::parse_address_conflicts(
             node.attributes.value_or(model::kAddressConflictsAttribute, "")))
      mark_disputed_address(std::string(node.name), conflict, view);
  }
}

}  // namespace systole::policy::view
