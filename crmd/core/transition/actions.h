#pragma once

#include <optional>

#include "crmd/core/transition/coordination_state.h"
#include "lib/model/waits.h"

namespace systole::crmd {

/// Starts every action of the transition that may start now, within the limits of the
/// cluster (action_limits.h).
void start_ready_actions(const TransitionContext& state, RunningTransition& running);

/// What keeps a ready action from starting now, apart from the limits.
std::optional<model::Wait> obstacle_to(const TransitionContext& state, const Transition& transition,
                                       const model::GraphAction& action);

}  // namespace systole::crmd
