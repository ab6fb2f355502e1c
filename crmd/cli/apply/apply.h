#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::apply_command {

extern const cli::Program kProgram;

/// `systole apply`.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::apply_command
