#include "policy/ordering/service_first.h"

#include <optional>
#include <utility>
#include <vector>

#include "lib/model/agent_traits.h"
#include "policy/ordering/inputs.h"

namespace systole::policy {
namespace {

using model::AgentRole;

class ServiceFirst {
 public:
  ServiceFirst(ActionPlan& plan, const WaitsFor& waits_for)
      : plan_(plan), status_(plan.status()), waits_for_(waits_for) {}

  void run() {
    for (const RscId id : status_.top_level) {
      if (status_.resource(id).is_group()) order_group(id);
    }
    for (const RscId id : status_.top_level) {
      const Resource& clone = status_.resource(id);
      if (clone.is_clone() && clone.children.size() == 2 &&
          is_native(clone.children.front(), AgentRole::kMirror)) {
        order_mirror(id);
      }
    }
  }

 private:
  std::optional<ActionId> executed(RscId id, Task task) const {
    const auto found = plan_.find_key(id, OpKey{.task = task}, std::nullopt);
    return found && is_executed(plan_, plan_.action(*found)) ? found : std::nullopt;
  }

  bool is_native(RscId id, AgentRole role) const {
    const Resource& resource = status_.resource(id);
    if (!resource.is_primitive()) return false;
    const model::AgentTraits traits = model::traits_of(resource.agent);
    return traits.is_native && traits.is(role);
  }

  void order_unless_loop(ActionId first, ActionId then) {
    if (!waits_for_(first, then)) plan_.order(first, then, effect::kOrder);
  }

  void postpone_monitors(RscId id, ActionId start) {
    for (const ActionId each : plan_.actions_of(id)) {
      const Action& action = plan_.action(each);
      if (action.task == Task::kMonitor && action.key.interval_ms > 0 &&
          action.node == plan_.action(start).node && is_executed(plan_, action)) {
        order_unless_loop(start, each);
      }
    }
  }

  /// The start of a health check only waits for the service, and may need a monitor's repair.
  void order_group(RscId id) {
    const Resource& group = status_.resource(id);
    std::optional<ActionId> last_start;
    for (auto member = group.children.rbegin(); member != group.children.rend(); ++member) {
      if (last_start &&
          (is_native(*member, AgentRole::kAddress) || is_native(*member, AgentRole::kMount))) {
        postpone_monitors(*member, *last_start);
      }
      if (last_start) continue;
      last_start = executed(*member, Task::kStart);
      if (last_start && model::traits_of(status_.resource(*member).agent).is(AgentRole::kCheck))
        last_start.reset();
      if (last_start) last_starts_.emplace_back(id, *last_start);
    }
  }

  /// The last starts of the groups that run with the clone's promoted copy. This does not ask what
  /// waits for the promotion, because a later plan of the same move no longer has that action.
  std::vector<ActionId> starts_on(RscId clone) const {
    std::vector<ActionId> starts;
    for (const Colocation& colocation : plan_.placement().colocations) {
      if (colocation.primary != clone || colocation.primary_role != Role::kPromoted) continue;
      for (const auto& [group, start] : last_starts_) {
        if (group == colocation.dependent) starts.push_back(start);
      }
    }
    return starts;
  }

  /// The role of a failed copy is not known, and a copy on a lost node stops by its fencing.
  bool is_healthy(RscId id) const {
    const Resource& copy = status_.resource(id);
    if (copy.failed || copy.active_on.size() != 1 || executed(id, Task::kStart)) return false;
    const PlacedNode& node = plan_.node(copy.active_on.front());
    return node.online && !node.unclean;
  }

  /// Whether one copy stops, after a demotion if it needs one, and the other one stays.
  bool leaves(RscId copy, RscId other) const {
    return is_healthy(copy) && is_healthy(other) && executed(copy, Task::kStop) &&
           (status_.resource(copy).role == Role::kUnpromoted || executed(copy, Task::kDemote)) &&
           !executed(other, Task::kStop);
  }

  /// Changes nothing if a constraint makes the promotion wait for the stop in another way.
  void promote_before(RscId clone, ActionId stop) {
    const auto stopped = executed(clone, Task::kStopped);
    const auto promote = executed(clone, Task::kPromote);
    const auto promoted = executed(clone, Task::kPromoted);
    if (!stopped || !promote || !promoted) return;
    std::vector<std::pair<std::uint32_t, effect::Bits>> voided;
    for (const std::uint32_t place : plan_.action(*promote).before) {
      Relation& relation = plan_.relations[place];
      if (relation.first == *stopped)
        voided.emplace_back(place, std::exchange(relation.effects, effect::kNone));
    }
    if (!waits_for_(*promoted, stop)) return plan_.order(*promoted, stop, effect::kOrder);
    for (const auto& [place, effects] : voided) plan_.relations[place].effects = effects;
  }

  void order_mirror(RscId id) {
    const Resource& clone = status_.resource(id);
    const std::vector<ActionId> starts = starts_on(id);
    for (const RscId copy : clone.children) {
      for (const ActionId start : starts) postpone_monitors(copy, start);
      const RscId other = clone.children.at(copy == clone.children.front() ? 1 : 0);
      const auto stop = executed(id, Task::kStop);
      // Notifications have orders of their own between a stop and a promotion.
      if (!stop || clone.clone.notify || !leaves(copy, other)) continue;
      promote_before(id, *stop);
      // The stop changes the score, and so causes new plans. But a machine that shuts down must not
      // wait for a program, whose start may take an hour.
      if (plan_.node(status_.resource(copy).active_on.front()).shutdown) continue;
      for (const ActionId start : starts) order_unless_loop(start, *stop);
    }
  }

  ActionPlan& plan_;
  const Status& status_;
  const WaitsFor& waits_for_;
  /// For each group that starts members, the start after which it serves.
  std::vector<std::pair<RscId, ActionId>> last_starts_;
};

}  // namespace

void put_services_first(ActionPlan& plan, const WaitsFor& waits_for) {
  ServiceFirst(plan, waits_for).run();
}

}  // namespace systole::policy
