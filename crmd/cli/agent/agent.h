#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::agent_command {

extern const cli::Program kProgram;

/// `systole agent new`, `test` and `rules`. A test returns 0 if the agent passed, 1 if it failed,
/// and 64 or more if it could not be tested.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::agent_command
