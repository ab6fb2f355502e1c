#pragma once

#include "crmd/admin/change/options.h"

/// `systole plan` and `systole apply`. A services file gets the checks and the work of `service
/// add`. A file in XML or crmsh's syntax gets only the checks.
namespace systole::crmd::services {

/// `others` and the options that `plan` and `apply` have for services.
std::vector<cli::CommandOption> with_file_options(std::vector<cli::CommandOption> others);

// These two return the exit code.
base::Result<int> plan_change(cli::Call& call, change::Invocation invocation);
base::Result<int> apply_change(cli::Call& call, change::Invocation invocation);

}  // namespace systole::crmd::services
