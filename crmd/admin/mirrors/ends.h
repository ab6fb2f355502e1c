#pragma once

#include <array>
#include <string>

#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/mirrors/drbd.h"

namespace systole::crmd::mirrors {

/// One node of an existing mirror. The session belongs to the cluster.
struct End {
  machines::Machine* node = nullptr;
  std::string text{};  ///< of its resource file
  DrbdState state{};
};

/// Both nodes, the primary first.
base::Result<std::array<End, 2>> open_ends(machines::RunningCluster& cluster,
                                           const std::string& name);

/// kBusy unless the copies are connected and up to date.
base::Result<void> require_current(const End& end, const std::string& name);

}  // namespace systole::crmd::mirrors
