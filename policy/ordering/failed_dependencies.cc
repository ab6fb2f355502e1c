// What has failed to come up and may not be recovered keeps its dependents from starting.

#include <algorithm>

#include "policy/ordering/orderer.h"
#include "policy/ordering/propagation.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

/// A failed recurring monitor does not count: that is usual while somebody works on an unmanaged
/// resource. One that is active on several nodes may have failed on only some of them. An operation
/// whose result was lost is recorded as "asyncmon".
bool has_never_come_up(const ActionPlan& plan, RscId primitive, Task task) {
  const Resource& resource = plan.status().resource(primitive);
  if (!resource.failed || plan.resource(primitive).managed || resource.active_on.size() != 1 ||
      resource.is_remote_connection) {
    return false;
  }
  return std::ranges::any_of(plan.status().failures, [&](const FailedOperation& failure) {
    const model::HistoryOperation& op = *failure.operation;
    return failure.resource == primitive && failure.node == resource.active_on.front() &&
           (op.operation == "start" || op.operation == "asyncmon" ||
            op.operation == to_string(task) || (op.operation == "monitor" && op.interval_ms == 0));
  });
}

bool has_failed_part(const ActionPlan& plan, RscId id, Task task) {
  bool found = false;
  for_each_primitive(plan.status(), id,
                     [&](RscId part) { found = found || has_never_come_up(plan, part, task); });
  return found;
}

/// A service that runs may still move, restart or switch over. To block that would stop it.
bool is_provided(const ActionPlan& plan, RscId primitive, Task task) {
  const Status& status = plan.status();
  if (task == Task::kStart) return !status.resource(primitive).active_on.empty();
  bool promoted = false;
  for_each_primitive(status, top_of(status, primitive), [&](RscId instance) {
    promoted = promoted || status.resource(instance).role == Role::kPromoted;
  });
  return promoted;
}

/// Whether the plan counts on `task` of the resource only because it may not touch a failed part.
/// One sound instance is enough for a clone.
bool is_only_assumed(const ActionPlan& plan, RscId id, Task task) {
  if (!has_failed_part(plan, id, task)) return false;
  const Resource& resource = plan.status().resource(id);
  if (resource.is_bundle()) return false;
  if (!resource.is_clone()) return true;
  return std::ranges::none_of(resource.children, [&](RscId instance) {
    const auto action = plan.find_key(instance, OpKey{.task = task}, std::nullopt);
    return action && plan.action(*action).runnable && plan.resource(instance).node &&
           !has_failed_part(plan, instance, task);
  });
}

bool brings_up(Task task) {
  return task == Task::kStart || task == Task::kPromote;
}

}  // namespace

void Propagation::block_after_failures() {
  const auto has_failed = [](const Resource& resource) { return resource.failed; };
  if (std::ranges::none_of(status_.resources, has_failed)) return;
  // Blocking can add relations, so neither the size nor a reference may be kept.
  for (std::size_t i = 0; i < plan_.relations.size(); ++i) {
    const Relation relation = plan_.relations[i];
    const Action& first = plan_.action(relation.first);
    const Action& then = plan_.action(relation.then);
    const Task needed = base_of(first.key.task);
    if ((relation.effects & effect::kUnrunnableBlocks) == 0 || !first.resource || !then.resource ||
        !brings_up(needed) || !brings_up(then.key.task) || *first.resource == *then.resource ||
        is_ancestor(status_, *first.resource, *then.resource) ||
        !is_only_assumed(plan_, *first.resource, needed)) {
      continue;
    }
    for_each_primitive(status_, *then.resource, [&](RscId dependent) {
      const auto id = plan_.find_key(dependent, OpKey{.task = then.key.task}, std::nullopt);
      if (!id || is_provided(plan_, dependent, then.key.task)) return;
      Action& action = plan_.action(*id);
      if (action.optional || !action.runnable) return;
      give_reason(action, "failed", first);
      run(ActionBlockade{.action = *id, .blamed = *first.resource});
    });
  }
  block_followers();
}

}  // namespace systole::policy
