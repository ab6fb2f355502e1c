#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "lib/base/result.h"

namespace systole::crmd::mirrors {

/// Why a directory of the node should not move to a mirror that takes all of `mirrored`, as
/// clauses. A failover may lack data behind a link, or the standby may need something in it.
base::Result<std::vector<std::string>> find_objections(machines::Machine& node,
                                                       const std::string& directory,
                                                       const std::vector<std::string>& mirrored);

}  // namespace systole::crmd::mirrors
