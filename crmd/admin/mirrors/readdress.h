#pragma once

#include <string>
#include <vector>
#include "crmd/admin/machines/step.h"

namespace systole::crmd::mirrors {

/// Moves each mirror on `nodes` that uses the IP address `from` to the address `to`. Running
/// mirrors reconnect, also those whose files have `to` from an earlier run.
base::Result<machines::Steps> plan_new_address(const std::vector<machines::Machine*>& nodes,
                                               const std::string& from, const std::string& to);

}  // namespace systole::crmd::mirrors
