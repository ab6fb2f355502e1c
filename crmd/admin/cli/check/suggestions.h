#pragma once

#include <string>
#include <vector>

#include "crmd/admin/cli/check/facts.h"

namespace systole::crmd::check_command {

/// Sentences that offer improvements to a correct configuration. They are not findings, so that an
/// upgrade does not change the exit code of the command.
std::vector<std::string> list_suggestions(const Facts& facts);

}  // namespace systole::crmd::check_command
