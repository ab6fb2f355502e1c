#include "policy/ordering/extra_copies.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "policy/status/stateless.h"

namespace systole::policy {
namespace {

struct ExtraCopy {
  RscId resource;
  NodeId node;
  ActionId stop;
};

ActionId add_extra_stop(ActionPlan& plan, RscId id, NodeId node) {
  Action stop;
  stop.task = Task::kStop;
  stop.key.task = Task::kStop;
  stop.resource = id;
  stop.node = node;
  stop.optional = false;
  stop.runnable = true;
  stop.reason = "being multiply active";
  return plan.add(std::move(stop));
}

void order_after_later_members(ActionPlan& plan, const ExtraCopy& copy) {
  const std::optional<RscId> parent = plan.status().resource(copy.resource).parent;
  if (!parent || !plan.status().resource(*parent).ordered) return;
  const std::vector<RscId>& members = plan.status().resource(*parent).children;
  for (auto later = std::ranges::find(members, copy.resource); later != members.end(); ++later) {
    const auto stop = plan.find(*later, {.task = Task::kStop, .node = copy.node});
    if (stop) plan.order(*stop, copy.stop, effect::kOrder);
  }
}

void repeat_monitors_after(ActionPlan& plan, const ExtraCopy& copy) {
  for (const ActionId id : plan.actions_of(copy.resource)) {
    Action& action = plan.action(id);
    if (action.task != Task::kMonitor || action.key.interval_ms == 0) continue;
    if (action.node != plan.resource(copy.resource).node) continue;
    action.optional = false;
    plan.order(copy.stop, id, effect::kOrder);
  }
}

}  // namespace

void stop_extra_copies(ActionPlan& plan) {
  const Status& status = plan.status();
  std::vector<ExtraCopy> copies;
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    const RscId id(i);
    const PlacedResource& placed = plan.resource(id);
    if (!placed.managed || !keeps_copy_on(status.resource(id), placed.node)) continue;
    for (const NodeId node : status.resource(id).active_on) {
      const bool can_act =
          plan.node(node).online && !plan.node(node).unclean && !status.node(node).pending;
      if (node == placed.node || !can_act) continue;
      copies.push_back({id, node, add_extra_stop(plan, id, node)});
    }
  }
  for (const ExtraCopy& copy : copies) {
    const auto demotion = plan.find(copy.resource, {.task = Task::kDemote, .node = copy.node});
    if (demotion) plan.order(*demotion, copy.stop, effect::kOrder);
    order_after_later_members(plan, copy);
    repeat_monitors_after(plan, copy);
    const auto shutdown = plan.plain.find(base::cat("do_shutdown-", status.node(copy.node).name));
    if (shutdown != plan.plain.end()) plan.order(copy.stop, shutdown->second, effect::kOrder);
  }
}

}  // namespace systole::policy
