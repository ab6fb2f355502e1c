#pragma once

#include "fencing/core/runs.h"
#include "fencing/core/state.h"

namespace systole::fencing {

/// What comes before a fencing that need not wait for a turn (split.h).
///
/// A device on the network is first asked for the status if there is another level: a query gets a
/// short limit, which a power-off cannot. A hypervisor is asked before a reboot, because a guest
/// that it calls off may be suspended. After the return of quorum, the run waits for late nodes.

void start_with_preflight(Context& context, const Operation& operation, RunOrder order);

/// The device has answered or failed to answer, without reporting the target off.
void on_preflight_answer(Context& context, RunId id, const ActionResult& result);

void on_preflight_due(Context& context, RunId id);

/// Whether the last fencing of the target has failed. Its devices then get their full timeouts,
/// in case they are slower than their profiles.
bool is_repetition(const State& state, const Operation& operation);

/// Whether a silent device should make way for a later level.
bool has_fallback(const State& state, const Operation& operation);

}  // namespace systole::fencing
