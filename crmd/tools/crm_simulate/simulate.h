#pragma once

#include "crmd/tools/crm_simulate/options.h"
#include "lib/cli/tool.h"

namespace systole::policy::tool {

/// What crm_simulate does.
cli::ExitCode run(const cli::CommandLine& command_line, cli::Output& output);

}  // namespace systole::policy::tool
