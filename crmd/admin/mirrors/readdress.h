#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>
#include "crmd/admin/machines/step.h"

namespace systole::crmd::mirrors {

/// If the old addresses go, the tunnels and an administrator's own DRBD resources move too. If they
/// stay, the steps can be taken back.
enum class OldAddresses : std::uint8_t { kGo, kStay };

/// Moves each mirror on `nodes` that uses an IP address in `changes` to the address that replaces
/// it. Running mirrors reconnect, also those whose files have a new address from an earlier run.
/// `only` is the name of one mirror, or empty for all.
base::Result<machines::Steps> plan_new_addresses(const std::vector<machines::Machine*>& nodes,
                                                 const std::map<std::string, std::string>& changes,
                                                 OldAddresses old, const std::string& only = "");

}  // namespace systole::crmd::mirrors
