#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::history_command {

extern const cli::Program kProgram;

/// `systole history`.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::history_command
