#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::fence_test_command {

extern const cli::Program kProgram;

/// `systole fence-test`.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::fence_test_command
