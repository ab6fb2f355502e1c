#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::check_command {

extern const cli::Program kProgram;

/// `systole check`.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::check_command
