#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "lib/model/rows.h"

namespace systole::crmd::services {

/// Sends one request of lib/model/followed.h to the observer of a node. A refusal becomes an error
/// with the observer's code; kBusy means that a later request can succeed.
base::Result<std::vector<model::Row>> ask_follower(machines::Machine& node,
                                                   const std::vector<std::string>& words);

}  // namespace systole::crmd::services
