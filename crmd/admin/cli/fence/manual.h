#pragma once

#include "lib/cli/command.h"

/// `systole fence node` and `systole fence confirm`.
namespace systole::crmd::fence_command {

/// Runs the action that the first argument names, and returns the exit code.
base::Result<int> run_manual_action(cli::Call& call, const cli::Command& command);

}  // namespace systole::crmd::fence_command
