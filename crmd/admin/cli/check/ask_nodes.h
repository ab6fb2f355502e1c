#pragma once

#include <string>
#include <vector>

#include "crmd/admin/cli/check/facts.h"
#include "lib/cli/command.h"

namespace systole::crmd::check_command {

/// Sets Facts::standby, by asking all nodes at once over ssh, which may not prompt. Returns one
/// sentence for each part that could not be checked.
std::vector<std::string> ask_nodes(const cli::Call& call, xml::Element configuration, Facts& facts);

}  // namespace systole::crmd::check_command
