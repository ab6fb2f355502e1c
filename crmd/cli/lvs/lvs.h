#pragma once

#include "lib/cli/tool.h"

namespace systole::crmd::lvs_command {

extern const cli::Program kProgram;

/// `systole lvs`: lists, drains and restores the real servers of ocf:systole:lvs resources.
cli::ExitCode run(const cli::CommandLine& line, cli::Output& output);

}  // namespace systole::crmd::lvs_command
