#pragma once

#include <string>

#include "agents/executor/core/action.h"

namespace systole::executor {

// An early run is a run of a recurring monitor that an event has moved before its next turn.
//
// The first early run starts at once. Each further one keeps a pause from the one before, which
// grows up to the monitor's interval. A source of false alarms therefore soon adds at most one
// run per interval. The pause is reset when no event has come for Settings::early_reset.

/// Runs the most frequent event-driven monitor of a resource early. Running all of them would count
/// one failure several times. A monitor that is running gets another run afterwards, because it may
/// have checked the resource before the event.
void on_resource_changed(Step& step, const std::string& resource);

/// Moves a waiting monitor to the earliest time that its pause allows.
void run_early(Step& step, Action& monitor);

}  // namespace systole::executor
