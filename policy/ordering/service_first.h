#pragma once

#include <functional>

#include "policy/actions/action_plan.h"

namespace systole::policy {

/// Whether the first action waits for the second, directly or not.
using WaitsFor = std::function<bool(ActionId, ActionId)>;

/// Keeps work that no client needs out of the outage of a service. This applies only to the agents
/// of ocf:systole, so other resources keep the order that Pacemaker gives them.
///
/// - The first monitor of an address, a mount or a mirror follows the start of the programs that
///   use it. Its agent has just checked it, and a recovery would have to wait for those starts
///   anyway. An earlier monitor competes with them, and a new plan makes them wait for it.
/// - In a drain or a shutdown, a mirror's healthy copy stops after the promotion of the other one.
///   A connected copy is promoted at once, while a lone one first needs the witness or a proof, and
///   DRBD's handler. The promotion still waits for the demotion.
///
/// Call this after all orders have been applied, because only then is it known what stops or
/// starts.
void put_services_first(ActionPlan& plan, const WaitsFor& waits_for);

}  // namespace systole::policy
