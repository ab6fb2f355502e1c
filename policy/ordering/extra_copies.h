#pragma once

#include "policy/actions/action_plan.h"

namespace systole::policy {

/// Stops the extra copies of stateless resources, as after a split. The monitors of the copy that
/// stays then run at once, which lets an address announce itself.
///
/// Call this after all orders have been applied. An ordinary stop would restart the later members
/// of the group and all other dependents, although the resource keeps running.
void stop_extra_copies(ActionPlan& plan);

}  // namespace systole::policy
