#include "policy/placement/working.h"

#include <algorithm>

#include "lib/model/agent_traits.h"
#include "policy/placement/references.h"
#include "policy/status/fail_counts.h"
#include "policy/status/group_members.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

/// Addresses, disks and mounts serve no client by themselves.
bool is_support(const Resource& resource) {
  using model::AgentRole;
  const model::AgentTraits traits = model::traits_of(resource.agent);
  return traits.is(AgentRole::kAddress) || traits.is(AgentRole::kMount) ||
         traits.is(AgentRole::kVolume) || traits.is(AgentRole::kMirror);
}

bool has_working_program(const Status& status, RscId service, const std::set<RscId>& broken) {
  bool found = false;
  bool follows_broken = false;
  for_each_primitive(status, service, [&](RscId id) {
    follows_broken = (broken.contains(id) && !fails_alone(status.resource(id))) ||
                     (follows_broken && status.resource(service).is_group());
    found = found || (!follows_broken && !broken.contains(id) && !is_support(status.resource(id)) &&
                      works(status, id));
  });
  return found;
}

/// Adds the disks and addresses that are resources of their own, and with which one of `idle` must
/// run. A group is another service, even if it has only an address.
void add_idle_primaries(const Status& status, const Placement& placement, std::set<RscId>& idle) {
  for (std::size_t count = 0; std::exchange(count, idle.size()) != idle.size();) {
    for (const Colocation& colocation : placement.colocations) {
      const RscId primary = top_of(status, colocation.primary, true);
      if (colocation.score.is_plus_infinity() && !status.resource(primary).is_group() &&
          idle.contains(top_of(status, colocation.dependent, true)) &&
          !has_working_program(status, primary, {})) {
        idle.insert(primary);
      }
    }
  }
}

bool is_advisory(const model::OrderConstraint& order) {
  return order.kind == "Optional" || order.kind == "Serialize";
}

/// Removes from `movable` what the order names before a working resource that is not movable. A
/// move would restart that resource, unless it goes down with a broken one anyway.
void spare_ordered(const Status& status, const model::OrderConstraint& order,
                   const std::set<RscId>& broken, std::set<RscId>& movable) {
  if (is_advisory(order)) return;
  std::vector<model::Text> names;
  if (order.sets.empty()) names = {order.first, order.then};
  for (const model::ResourceSet& set : order.sets)
    names.insert(names.end(), set.resources.begin(), set.resources.end());
  bool is_needed = false;
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    const bool spares = is_needed;
    for (const RscId named : resolve_reference(status, *name).value_or(Reference()).resources) {
      const bool is_broken = std::ranges::any_of(
          broken, [&](RscId id) { return status.resource(id).parent == named; });
      for_each_primitive(status, named, [&](RscId id) {
        if (spares && !is_broken) movable.erase(id);
        is_needed = is_needed || (works(status, id) && !movable.contains(id));
      });
    }
  }
}

/// The primitives of the resource, template or tag with this name.
std::vector<RscId> primitives_named(const Status& status, model::Text name) {
  std::vector<RscId> ids;
  const Reference reference = resolve_reference(status, name).value_or(Reference());
  for (const RscId named : reference.resources)
    for_each_primitive(status, named, [&](RscId id) { ids.push_back(id); });
  return ids;
}

}  // namespace

std::set<RscId> ordered_after(const Status& status, const std::set<RscId>& broken) {
  std::set<RscId> found;
  const auto is_down = [&](RscId id) {
    return found.contains(id) || (broken.contains(id) && !clone_of(status, id));
  };
  for (bool grows = true; std::exchange(grows, false);) {
    for (const model::Constraint& constraint : status.snapshot->constraints) {
      const auto* order = std::get_if<model::OrderConstraint>(&constraint);
      if (order == nullptr || !order->sets.empty() || is_advisory(*order)) continue;
      if (std::ranges::none_of(primitives_named(status, order->first), is_down)) continue;
      for (const RscId id : primitives_named(status, order->then)) {
        if (!broken.contains(id) && found.insert(id).second) grows = true;
      }
    }
  }
  return found;
}

bool works(const Status& status, RscId id) {
  const Resource& resource = status.resource(id);
  if (!resource.is_primitive() || resource.failed || resource.active_on.size() != 1) return false;
  const Node& node = status.node(resource.active_on.front());
  return node.online && !node.unclean;
}

bool stays(const Status& status, const Placement& placement, RscId id) {
  const Resource& resource = status.resource(id);
  const PlacedResource& placed = placement.resource(id);
  const bool is_demoted = resource.role == Role::kPromoted && placed.next_role == Role::kUnpromoted;
  return placed.node && is_active_on(resource, *placed.node) && !is_demoted;
}

std::vector<RscId> interrupted(const Status& status, const Placement& before,
                               const Placement& after) {
  std::vector<RscId> ids;
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    const RscId id(i);
    if (works(status, id) && !status.resource(id).is_fence_device() && stays(status, before, id) &&
        !stays(status, after, id)) {
      ids.push_back(id);
    }
  }
  return ids;
}

std::set<RscId> with_idle_supports(const Status& status, const Placement& placement,
                                   std::set<RscId> broken) {
  std::set<RscId> idle;
  for (const RscId id : broken) idle.insert(top_of(status, id, true));
  std::erase_if(idle, [&](RscId service) {
    const Resource& resource = status.resource(service);
    return resource.is_clone() || resource.is_bundle() ||
           has_working_program(status, service, broken);
  });
  add_idle_primaries(status, placement, idle);
  std::set<RscId> movable = broken;
  for (const RscId service : idle)
    for_each_primitive(status, service, [&](RscId id) { movable.insert(id); });
  for (const model::Constraint& constraint : status.snapshot->constraints) {
    if (const auto* order = std::get_if<model::OrderConstraint>(&constraint))
      spare_ordered(status, *order, broken, movable);
  }
  movable.merge(broken);
  return movable;
}

bool changes_only_by_attempts(const Status& status, const Placement& placement, RscId clone) {
  if (placement.retried.empty() || !status.resource(clone).is_clone()) return false;
  bool has_working = false;
  bool has_attempt = false;
  for (const RscId instance : status.resource(clone).children) {
    bool is_steady = true;
    bool is_used = false;
    bool is_attempted = false;
    for_each_primitive(status, instance, [&](RscId id) {
      const PlacedResource& placed = placement.resource(id);
      const std::optional<NodeId> node = placed.node ? placed.node : placed.current;
      is_used = is_used || node.has_value();
      is_steady = is_steady && works(status, id) && stays(status, placement, id) &&
                  !status.resource(id).start_pending;
      is_attempted = is_attempted || (node && placement.retried.contains(id) &&
                                      has_fail_count(status, id, *node, "start"));
    });
    if (is_used && !is_steady && !is_attempted) return false;
    has_working = has_working || is_steady;
    has_attempt = has_attempt || (is_attempted && !is_steady);
  }
  return has_working && has_attempt;
}

}  // namespace systole::policy
