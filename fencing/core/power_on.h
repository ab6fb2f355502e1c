#pragma once

#include <string>

#include "fencing/core/runs.h"

namespace systole::fencing {

/// A recovery needs only the first half of a reboot. When the controller asks for one, the executor
/// therefore reports success as soon as the target is off, and switches it on in the background. If
/// that fails, the target stays off, as it does after an agent's own reboot.

/// Turns the reboot of a run that is about to start into "off" with Run::then_on, if that is what
/// its agent would do anyway.
void split_reboot(Context& context, Run& run);

/// Whether the present step switches a supply on again after all were off, and nobody waits for it.
bool is_background_step(const State& state, const Operation& operation);

/// Starts the second half of a reboot, unless somebody has asked for the target to stay off.
void start_power_on(Context& context, RunOrder order);

/// Call it for each request to switch `target` off. Its agent could otherwise find the target off
/// and report success just before the target is switched on.
void cancel_power_on(Context& context, const std::string& target);

/// Whether a second half has yet to end on this node.
bool owes_power_on(const State& state);

}  // namespace systole::fencing
