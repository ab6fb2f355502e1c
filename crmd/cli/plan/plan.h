#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::plan_command {

extern const cli::Program kProgram;

/// `systole plan`.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

/// Prints an error of `program`, which may have several lines, and returns exit code 1.
cli::ExitCode report_error(cli::Output& output, const cli::Program& program,
                           const base::Error& error);

}  // namespace systole::crmd::plan_command
