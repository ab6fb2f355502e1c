#include "crmd/core/transition/coordination_state.h"

#include "lib/base/check.h"

namespace systole::crmd {

void check_invariants(const Coordination& coordination) {
  // Only the coordinator plans, and never while it carries a plan out.
  CHECK(coordination.active || (!coordination.planning && !coordination.transition));
  CHECK(!coordination.planning || !coordination.transition);
}

}  // namespace systole::crmd
