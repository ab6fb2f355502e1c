#pragma once

#include "agents/executor/core/effect.h"

namespace systole::executor {

/// Whether a resource may be active on this node once `effect` is carried out: it runs an agent for
/// anything but a monitor or a stop, or reports a probe that did not find the resource stopped.
///
/// Recurring monitors do not count. Those of unmanaged resources go on after a clean shutdown of
/// the controller, and must not make that shutdown look unclean.
bool implies_activity(const Effect& effect);

}  // namespace systole::executor
