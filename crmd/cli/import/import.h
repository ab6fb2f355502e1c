#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::import_command {

extern const cli::Program kProgram;

/// `systole import`.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::import_command
