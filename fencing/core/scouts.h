#pragma once

#include <optional>
#include <string>

#include "fencing/core/state.h"

namespace systole::fencing {

/// In a split of two nodes, the devices of all levels are asked at the same time. The waits of the
/// levels therefore do not add up, and a fallback can act in its node's first turn.

/// Asks the first device of each later level for the status. Does nothing the second time.
void send_scouts(Context& context, const Operation& operation);

void scout_finished(Context& context, const Run& run, const ActionResult& result);

/// Makes a scout that is still under way the first poll of `held`. Returns when it began, or
/// nothing if there is none.
std::optional<SteadyTime> adopt_scout(Context& context, const Run& held);

/// What the scout of the device has found.
std::optional<ScoutReport> take_scout_report(State& state, const std::string& device);

}  // namespace systole::fencing
