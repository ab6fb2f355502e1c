#include <algorithm>
#include <array>

#include "lib/base/check.h"
#include "policy/graph/waiting.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

struct SummaryVerb {
  std::string_view verb;
  ActionKind kind;
};

constexpr std::array kSummaryVerbs = {
    SummaryVerb{"Start", ActionKind::kStart},     SummaryVerb{"Stop", ActionKind::kStop},
    SummaryVerb{"Restart", ActionKind::kRestart}, SummaryVerb{"Recover", ActionKind::kRecover},
    SummaryVerb{"Move", ActionKind::kMove},       SummaryVerb{"Migrate", ActionKind::kMigrate},
    SummaryVerb{"Reload", ActionKind::kReload},   SummaryVerb{"Promote", ActionKind::kPromote},
    SummaryVerb{"Demote", ActionKind::kDemote},   SummaryVerb{"Re-promote", ActionKind::kRepromote},
};

void set_wait(PlannedAction& action, const model::Wait* wait) {
  if (wait == nullptr || action.blocked) return;
  action.wait = *wait;
  if (wait->resource.empty() || wait->reason == model::WaitReason::kInterlock) return;
  action.waits_for = {wait->resource, wait->node, wait->operation};
}

/// Reads the actions, because the summary omits shutdowns and fencing that cannot be executed.
void add_node_actions(const Plan& plan, const Waiting& waiting, ActionKind kind,
                      std::vector<PlannedAction>& list) {
  const Task task = kind == ActionKind::kFence ? Task::kFence : Task::kShutdown;
  for (std::uint32_t i = 0; i < plan.actions->size(); ++i) {
    const Action& source = plan.actions->action(ActionId(i));
    if (source.task != task || source.optional || !source.node) continue;
    PlannedAction& action = list.emplace_back();
    action.kind = kind;
    action.node = plan.status->node(*source.node).name;
    action.fence_action = unless_empty(source.fence_operation);
    action.reason = unless_empty(source.reason);
    action.blocked = !source.runnable;
    set_wait(action, waiting.of_node(action.node, to_string(task)));
  }
}

PlannedAction resource_action(const SummaryLine& line) {
  const auto* const row = std::ranges::find(kSummaryVerbs, line.verb, &SummaryVerb::verb);
  CHECK(row != kSummaryVerbs.end());
  PlannedAction action;
  action.kind = row->kind;
  action.resource = line.subject;
  action.node = line.destination.empty() ? line.origin : line.destination;
  if (line.origin != action.node) action.from_node = unless_empty(line.origin);
  const Role role = parse_role(line.next_role);
  if (role > Role::kStarted && action.kind != ActionKind::kStop) action.role = role;
  action.reason = unless_empty(line.reason);
  action.blocked = line.blocked;
  return action;
}

}  // namespace

std::vector<PendingOperation> list_pending_operations(const Status& status) {
  std::vector<PendingOperation> operations;
  for (const RscId id : ordered_primitives(status)) {
    const policy::Resource& resource = status.resource(id);
    if (resource.pending_task.empty() || !resource.pending_node) continue;
    operations.push_back({std::string(resource.id),
                          std::string(status.node(*resource.pending_node).name),
                          std::string(resource.pending_task)});
  }
  return operations;
}

std::vector<PlannedAction> list_planned_actions(const Plan& plan, const model::Waits& waits) {
  std::vector<PlannedAction> actions;
  const Waiting waiting(*plan.status, plan.graph, waits);
  add_node_actions(plan, waiting, ActionKind::kFence, actions);
  for (const SummaryLine& line : plan.summary) {
    if (line.verb.starts_with("Fence")) continue;
    actions.push_back(resource_action(line));
    set_wait(actions.back(), waiting.of_resource(line));
  }
  add_node_actions(plan, waiting, ActionKind::kShutdown, actions);
  return actions;
}

}  // namespace systole::policy::view
