#include "policy/ordering/blocked_instances.h"

#include <map>
#include <optional>
#include <set>

#include "policy/ordering/collectives.h"
#include "policy/ordering/inputs.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

/// The nodes that placement gave instances of the clone, all of which ordering has taken away.
std::set<NodeId> nodes_without_instance(const ActionPlan& plan, const Resource& clone) {
  std::set<NodeId> lost;
  std::set<NodeId> kept;
  for (const RscId instance : clone.children) {
    const std::optional<NodeId> node = plan.placement().resource(instance).node;
    if (!node) continue;
    const PlacedResource& ordered = plan.resource(instance);
    (ordered.node || !ordered.managed ? kept : lost).insert(*node);
  }
  std::erase_if(lost, [&](NodeId node) { return kept.contains(node); });
  return lost;
}

bool has_part_on(const ActionPlan& plan, RscId id, const std::set<NodeId>& nodes) {
  bool found = false;
  for_each_primitive(plan.status(), id, [&](RscId part) {
    const std::optional<NodeId> node = plan.resource(part).node;
    found = found || (node && nodes.contains(*node));
  });
  return found;
}

/// Whether `first`, an action of a clone, restarts an active resource because of instances that are
/// missing on `nodes`. A restart is right where an instance is stopped now.
bool restarts_dependent(const ActionPlan& plan, const Action& first, const Action& then,
                        const std::set<NodeId>& nodes) {
  const Status& status = plan.status();
  if (!is_executed(plan, then) || is_interleaved(status, first, then)) return false;
  if (then.task != Task::kBarrier) {
    if (!then.resource || top_of(status, *then.resource) == first.resource) return false;
    if (then.key.task != Task::kStart && then.key.task != Task::kPromote) return false;
    if (!is_active(status, *then.resource, false)) return false;
  }
  std::set<NodeId> missing = nodes;
  for_each_primitive(status, *first.resource, [&](RscId part) {
    for (const NodeId node : status.resource(part).active_on) missing.erase(node);
  });
  return then.node ? missing.contains(*then.node) : !missing.empty();
}

}  // namespace

std::vector<BlockedNode> find_blocked_instances(const ActionPlan& plan) {
  const Status& status = plan.status();
  std::map<RscId, std::set<NodeId>> candidates;
  for (const RscId id : status.top_level) {
    if (!status.resource(id).is_clone()) continue;
    std::set<NodeId> nodes = nodes_without_instance(plan, status.resource(id));
    if (!nodes.empty()) candidates.emplace(id, std::move(nodes));
  }
  if (candidates.empty()) return {};
  std::set<RscId> harmful;
  for (const Colocation& colocation : plan.placement().colocations) {
    const auto found = candidates.find(colocation.primary);
    if (found != candidates.end() && colocation.score == base::Score::infinity() &&
        has_part_on(plan, colocation.dependent, found->second)) {
      harmful.insert(found->first);
    }
  }
  for (const Relation& relation : plan.relations) {
    const Action& first = plan.action(relation.first);
    if ((relation.effects & effect::kFirstImpliesThen) == 0 || !first.resource) continue;
    const auto found = candidates.find(*first.resource);
    if (found != candidates.end() && !harmful.contains(found->first) &&
        restarts_dependent(plan, first, plan.action(relation.then), found->second)) {
      harmful.insert(found->first);
    }
  }
  std::vector<BlockedNode> blocked;
  for (const RscId clone : harmful) {
    for (const NodeId node : candidates.at(clone)) blocked.push_back({clone, node});
  }
  return blocked;
}

}  // namespace systole::policy
