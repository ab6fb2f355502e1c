#include "crmd/core/transition/coordination_state.h"

#include <algorithm>

#include "lib/base/check.h"

namespace systole::crmd {

bool awaits_action(const Coordination& coordination, std::uint32_t transition,
                   std::uint32_t action) {
  const auto found = coordination.running.find(transition);
  return found != coordination.running.end() && found->second.transition.waits_for(action);
}

void raise_need(Coordination& coordination, PlanNeed need) {
  coordination.need = std::max(coordination.need, need);
}

void note_progress(Coordination& coordination, std::uint32_t transition) {
  if (coordination.planning || transition != coordination.transitions)
    raise_need(coordination, PlanNeed::kFollowUp);
}

void check_invariants(const Coordination& coordination) {
  // Only the coordinator plans.
  CHECK(coordination.active || (!coordination.planning && coordination.running.empty()));
  CHECK(coordination.active || coordination.held.waits.empty());
  // A need is not forgotten before its plan is requested.
  CHECK(!coordination.collecting_since || coordination.need >= PlanNeed::kFollowUp);
  CHECK(!coordination.planning || coordination.planning->id == PlanId(coordination.plans));
}

}  // namespace systole::crmd
