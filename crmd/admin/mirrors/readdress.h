#pragma once

#include <map>
#include <string>
#include <vector>
#include "crmd/admin/machines/step.h"

namespace systole::crmd::mirrors {

/// Moves each mirror on `nodes` that uses an IP address in `changes` to the address that replaces
/// it. Running mirrors reconnect, also those whose files have a new address from an earlier run.
base::Result<machines::Steps> plan_new_addresses(const std::vector<machines::Machine*>& nodes,
                                                 const std::map<std::string, std::string>& changes);

}  // namespace systole::crmd::mirrors
