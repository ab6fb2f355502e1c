#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>
#include "crmd/admin/machines/step.h"

namespace systole::crmd::mirrors {

/// An address that goes away concerns an administrator's own DRBD resources too.
enum class ResourceFiles : std::uint8_t { kAll, kOfMirrors };

/// Moves each mirror on `nodes` that uses an IP address in `changes` to the address that replaces
/// it. Running mirrors reconnect, also those whose files have a new address from an earlier run.
base::Result<machines::Steps> plan_new_addresses(const std::vector<machines::Machine*>& nodes,
                                                 const std::map<std::string, std::string>& changes,
                                                 ResourceFiles which);

}  // namespace systole::crmd::mirrors
