// What cannot start keeps from starting what must run beside it.

#include <algorithm>

#include "lib/base/strings.h"
#include "policy/ordering/propagation.h"
#include "policy/status/queries.h"

namespace systole::policy {

namespace {

/// Whether a member of a group may stay active although its start is blocked. A member that the
/// cluster cannot stop also keeps the members before it.
bool may_stay_active(const ActionPlan& plan, RscId member, RscId group) {
  if (plan.status().resource(member).active_on.empty()) return false;
  return std::ranges::any_of(plan.status().resource(group).children, [&](RscId id) {
    return !plan.resource(id).managed || plan.resource(id).blocked;
  });
}

}  // namespace

void Propagation::block_colocated() {
  for (std::size_t i = plan_.size(); i-- > 0;) {
    run(Blockade{ActionId(static_cast<std::uint32_t>(i))});
  }
}

void Propagation::block_followers() {
  for (std::size_t i = 0; i < blocked_.size(); ++i) run(Succession{.first = blocked_[i]});
}

/// The members of a group become unrunnable one by one, and the group only with the last of them.
void Propagation::block_remaining_colocated() {
  for (;;) {
    const std::size_t known = blocked_.size();
    block_colocated();
    if (blocked_.size() == known) return;
    block_followers();
  }
}

void Propagation::settle_colocations() {
  do {
    block_remaining_colocated();
  } while (repeat_until_stable());
}

bool Propagation::any_runnable(RscId collective, Task task) const {
  for (const RscId child : status_.resource(collective).children) {
    const auto part = plan_.find_key(child, OpKey{.task = task}, std::nullopt);
    if (!part || plan_.action(*part).runnable) return true;
  }
  return false;
}

void Propagation::resume(Blockade& at) {
  const Action& action = plan_.action(at.action);
  pop();
  const bool up = action.task == Task::kStart || action.task == Task::kPromote;
  if (!up || action.runnable || !action.resource) return;
  const auto block_dependents_of = [&](RscId primary, RscId blamed) {
    const ColocationList& dependents = plan_.placement().with_this[primary.value()];
    for (auto place = dependents.rbegin(); place != dependents.rend(); ++place) {
      const Colocation& colocation = **place;
      if (!colocation.score.is_plus_infinity()) continue;
      const bool about_promoted = colocation.primary_role == Role::kPromoted;
      if (action.task == Task::kPromote && !about_promoted) continue;
      const bool promotion = colocation.dependent_role == Role::kPromoted;
      push(ResourceBlockade{.resource = colocation.dependent,
                            .task = promotion ? Task::kPromote : Task::kStart,
                            .blamed = blamed});
    }
  };
  const RscId id = *action.resource;
  const RscId top = top_of(status_, id, true);
  // A colocation can name a member of a group, and then the other members do not count.
  if (id != top && status_.resource(top).is_group() && !may_stay_active(plan_, id, top)) {
    block_dependents_of(id, id);
  }
  if (status_.resource(top).is_primitive() || !any_runnable(top, action.task)) {
    block_dependents_of(top, top_of(status_, id));
  }
}

void Propagation::resume(ResourceBlockade& at) {
  const ResourceBlockade blockade = at;
  pop();
  const std::vector<RscId>& children = status_.resource(blockade.resource).children;
  for (auto child = children.rbegin(); child != children.rend(); ++child) {
    push(ResourceBlockade{.resource = *child, .task = blockade.task, .blamed = blockade.blamed});
  }
  const std::vector<ActionId>& actions = plan_.actions_of(blockade.resource);
  for (auto id = actions.rbegin(); id != actions.rend(); ++id) {
    if (plan_.action(*id).key != OpKey{.task = blockade.task}) continue;
    push(ActionBlockade{.action = *id, .blamed = blockade.blamed});
  }
}

void Propagation::resume(ActionBlockade& at) {
  const ActionBlockade blockade = at;
  Action& action = plan_.action(blockade.action);
  pop();
  if (!action.runnable) return;
  make_unrunnable(action);
  blocked_.push_back(blockade.action);
  if (action.reason.empty()) {
    action.reason = base::cat("colocation with ", status_.resource(blockade.blamed).id);
  }
  push(Update{.then = blockade.action});
  push(Blockade{blockade.action});
}

}  // namespace systole::policy
