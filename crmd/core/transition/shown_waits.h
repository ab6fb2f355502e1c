#pragma once

#include <optional>

#include "crmd/core/transition/coordination_state.h"
#include "lib/model/graph.h"
#include "lib/model/waits.h"

/// The coordinator shows in the status section why actions wait. It does so at most once a second,
/// so short waits cost nothing. No decision depends on these entries.
namespace systole::crmd {

/// Notes that the action waits, unless an earlier action of its subject does. Probes, monitors and
/// notifications are left out.
void add_wait(model::Waits& waits, const model::GraphAction& action, const model::Wait& wait);

/// Called at the end of each step of the coordinator. `before_planning` is why no plan is made yet,
/// if that lasts.
void show_waits(const TransitionContext& state, std::optional<model::WaitReason> before_planning);

}  // namespace systole::crmd
