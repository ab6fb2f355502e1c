#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::dashboard_command {

extern const cli::Program kProgram;

/// `systole dashboard`. It executes the server, and returns only if that fails. The server is a
/// separate program so that the other commands do not load its libraries.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::dashboard_command
