#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::status {

extern const cli::Program kProgram;

/// `systole status`. Returns 0, 1 or 2 for the health of the cluster, and 64 or more for an error.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::status
