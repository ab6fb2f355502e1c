#pragma once

#include <string>

#include "lib/cli/command.h"

/// `systole fence node` and `systole fence confirm`.
namespace systole::crmd::fence_command {

/// Runs the action that the first argument names, and returns the exit code.
base::Result<int> run_manual_action(cli::Call& call, const cli::Command& command);

/// Asks `question` unless --yes is given. Errors: kCancelled, and kUsage without text output.
base::Result<void> ask_unless_yes(const cli::Call& call, const std::string& question);

/// The question before a person confirms that `nodes` are off.
std::string power_question(const std::string& nodes);

}  // namespace systole::crmd::fence_command
