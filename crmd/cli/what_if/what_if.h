#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::what_if_command {

extern const cli::Program kProgram;

/// `systole what-if`.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::what_if_command
