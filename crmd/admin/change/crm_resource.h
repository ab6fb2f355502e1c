#pragma once

#include <string>
#include <vector>

#include "lib/base/result.h"

namespace systole::crmd::change {

/// Runs the crm_resource of this installation, and returns what it has written to standard error.
/// The first argument is the command, such as "--cleanup".
base::Result<std::string> run_crm_resource(const std::vector<std::string>& arguments);

}  // namespace systole::crmd::change
