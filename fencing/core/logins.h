#pragma once

#include <string>

#include "fencing/core/state.h"

namespace systole::fencing {

/// Spaces out the logins after one has failed, so that a changed password does not lock the
/// account. A fencing may use more of the budget than the monitors, which run on several nodes.

/// The same for devices that log in at one address with one user and password.
std::string account_of(const Device& device);

/// Most agents do not say why a login has failed. An error therefore counts unless its text shows
/// that the device was not reached, or that the login has worked.
bool may_be_refused_login(const ActionResult& result);

/// Call it after each run of an agent.
void note_login(Context& context, const Device& device, const Run& run, const ActionResult& result);

/// The number of failed logins in a row. Always zero for a device without a login budget.
int failed_logins(const State& state, const Device& device);

/// How many logins the monitors of one node may fail in the period of the budget.
int monitor_login_share(const State& state, const Device& device);

/// How long a monitor or a fencing must wait before it logs in.
milliseconds monitor_login_wait(const Context& context, const Device& device);
milliseconds fencing_login_wait(const Context& context, const Device& device);

/// The result for somebody who cannot wait so long. REQUIRES: failed_logins() > 0.
ActionResult postponed_login(const State& state, const Device& device);

/// Forgets a single refusal by a device with one session. The peer's monitor is the likely cause,
/// and a fencing needs its own retry.
void forgive_busy_refusal(State& state, const Device& device);

/// Lets each account be tried again at once, because the network may have been the cause.
void allow_next_logins(State& state);

}  // namespace systole::fencing
