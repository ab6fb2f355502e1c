#pragma once

#include "crmd/core/transition/coordination_state.h"

namespace systole::crmd {

/// Starts every action of the transition that may start now, within the limits of the
/// cluster (action_limits.h).
void start_ready_actions(const TransitionContext& state, RunningTransition& running);

}  // namespace systole::crmd
