#pragma once

#include <string>
#include <vector>

#include "crmd/admin/cli/check/facts.h"
#include "crmd/admin/machines/machine.h"

namespace systole::crmd::check_command {

/// Sets NodeAnswers::differences for `nodes`, which are those of Facts::standby. The first one is
/// the source of whatever has no serving node. Returns a sentence for each gap.
std::vector<std::string> compare_nodes(const std::vector<machines::Machine*>& nodes,
                                       xml::Element configuration, Facts& facts);

}  // namespace systole::crmd::check_command
