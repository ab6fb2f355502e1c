#pragma once

#include <string>

#include "crmd/admin/machines/step.h"

namespace systole::crmd::services {

/// Gives `to` the definition that a guest has on `from`. An earlier one is kept in the node's
/// backup folder.
machines::Step define_guest_step(machines::Machine& from, machines::Machine& to,
                                 const std::string& guest);

}  // namespace systole::crmd::services
