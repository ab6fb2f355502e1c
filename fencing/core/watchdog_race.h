#pragma once

#include <string>

#include "fencing/core/state.h"

namespace systole::fencing {

/// A lost node's watchdog runs down whether or not a device is trying to fence it. If the watchdog
/// is a level of the plan, the owner therefore waits for it from the start, beside the other
/// levels. The first proof ends the operation. The race never tells a member to reset itself.

/// Call it when the operation has got its plan.
void start_watchdog_race(Context& context, const Operation& operation);

void watchdog_race_finished(Context& context, const std::string& operation,
                            const ActionResult& result);

/// Call it before the watchdog's proof ends the operation. A reboot that this node has begun goes
/// on until the target rejoins, so that the target does not stay off.
void complete_reboot(Context& context, const Operation& operation);

/// Call it when members have joined.
void end_races_of_members(Context& context);

/// Whether the route is the watchdog alone.
bool is_watchdog_route(const Route& route);

}  // namespace systole::fencing
