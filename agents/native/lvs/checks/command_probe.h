#pragma once

#include "agents/native/lvs/checks/probe.h"
#include "lib/process/runner.h"

namespace systole::lvs {

/// Begins to run check_command. Destroying the probe kills the command's process group. `runner`
/// and `check` must outlive the probe.
StartedProbe start_command_probe(process::Runner& runner, const Check& check, Probe::Done done);

}  // namespace systole::lvs
