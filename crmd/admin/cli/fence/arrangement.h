#pragma once

#include <string>
#include <vector>

#include "crmd/admin/fences/devices.h"
#include "crmd/admin/fences/levels.h"

namespace systole::crmd::fence_command {

/// What the user must see before new devices are configured.
struct Remarks {
  std::vector<std::string> warnings{};    ///< sentences
  std::vector<std::string> objections{};  ///< clauses; they need --force
};

/// Fits new devices in among those that a configuration has.
struct Arrangement {
  std::vector<std::string> cluster_nodes;
  fences::Relation relation = fences::Relation::kUnstated;

  /// Adds the devices, which have one agent, and the levels that they need. A ping or kdump is
  /// limited to the nodes that have a real device.
  base::Result<Remarks> add_devices(xml::Element configuration,
                                    std::vector<fences::DevicePlan> devices,
                                    const ocf::Metadata& metadata) const;

  /// Makes the watchdog the last resort of every cluster node.
  base::Result<Remarks> add_watchdog(xml::Element configuration) const;
};

}  // namespace systole::crmd::fence_command
