#pragma once

#include <array>
#include <string>

#include "crmd/cli/mirror/drbd.h"
#include "crmd/cli/nodes/running_cluster.h"

namespace systole::crmd::mirror_command {

/// One node of an existing mirror. The session belongs to the cluster.
struct End {
  nodes::Session* node = nullptr;
  std::string text{};  ///< of its resource file
  DrbdState state{};
};

/// Both nodes, the primary first.
base::Result<std::array<End, 2>> open_ends(nodes::RunningCluster& cluster, const std::string& name);

/// kBusy unless the copies are connected and up to date.
base::Result<void> require_current(const End& end, const std::string& name);

}  // namespace systole::crmd::mirror_command
