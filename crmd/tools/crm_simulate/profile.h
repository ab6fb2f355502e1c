#pragma once

#include "crmd/tools/crm_simulate/settings.h"
#include "lib/cli/exit_code.h"
#include "lib/cli/output.h"

namespace systole::policy::tool {

/// Plans for every CIB in a folder and shows how long each took.
cli::ExitCode profile(const Settings& settings, cli::Output& output);

}  // namespace systole::policy::tool
