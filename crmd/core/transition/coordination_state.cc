#include "crmd/core/transition/coordination_state.h"

#include "lib/base/check.h"

namespace systole::crmd {

bool awaits_action(const Coordination& coordination, std::uint32_t transition,
                   std::uint32_t action) {
  const auto found = coordination.running.find(transition);
  return found != coordination.running.end() && found->second.transition.waits_for(action);
}

void note_progress(Coordination& coordination, std::uint32_t transition) {
  if (coordination.planning || transition != coordination.transitions)
    coordination.plan_again = true;
}

void check_invariants(const Coordination& coordination) {
  // Only the coordinator plans.
  CHECK(coordination.active || (!coordination.planning && coordination.running.empty()));
}

}  // namespace systole::crmd
