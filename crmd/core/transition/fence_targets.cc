#include "crmd/core/transition/fence_targets.h"

#include <algorithm>

#include "crmd/core/interlock/members.h"
#include "crmd/core/transition/coordination.h"
#include "lib/model/plan_units.h"

namespace systole::crmd {
namespace {

bool plans_to_use(const Coordination& coordination, const std::string& node) {
  const auto uses_node = [&](const model::GraphAction* action) {
    return model::brings_service_to(*action, node);
  };
  return std::ranges::any_of(coordination.running, [&](const auto& entry) {
    return std::ranges::any_of(entry.second.transition.remaining(), uses_node);
  });
}

}  // namespace

std::set<std::string> fence_targets(const TransitionContext& state) {
  std::set<std::string> targets = state.observations.fence_targets;
  for (const auto& [token, pending] : state.coordination.fencing) {
    if (pending.action != "on") targets.insert(pending.target);
  }
  return targets;
}

void on_fencings_in_flight(const TransitionContext& state,
                           const std::vector<std::string>& targets) {
  const std::set<std::string> known = fence_targets(state);
  for (const std::string& target : targets) {
    if (!state.observations.fence_targets.contains(target))
      state.observations.launch_stamps.erase(target);
    state.observations.launch_stamps.try_emplace(target, fencing_stamp(state.ledger, target));
  }
  state.observations.fence_targets = {targets.begin(), targets.end()};
  // The start itself would wait anyway, but the service must not be stopped elsewhere for it.
  const auto spoils_a_plan = [&](const std::string& target) {
    return !known.contains(target) && plans_to_use(state.coordination, target);
  };
  if (std::ranges::any_of(targets, spoils_a_plan)) need_plan(state, Urgency::kHard);
}

}  // namespace systole::crmd
