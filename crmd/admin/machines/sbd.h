#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crmd/admin/machines/running_cluster.h"
#include "crmd/facts/sbd_settings.h"

/// Sets up sbd on the nodes of a running cluster.
namespace systole::crmd::machines {

using Assignments = std::vector<std::pair<std::string, std::string>>;

/// The text of an environment file with these values. Other lines stay.
std::string with_assignments(std::string_view text, const Assignments& assignments);

/// The settings of a node on which sbd is enabled, with the headers of its disks; otherwise
/// nothing.
base::Result<std::optional<facts::SbdSettings>> read_enabled_sbd(Machine& node);

/// The nodes that lack these settings, or on which sbd does not run with them.
base::Result<std::vector<Machine*>> nodes_lacking(const std::vector<Machine*>& nodes,
                                                  const Assignments& assignments);

/// Writes the settings, enables sbd and restarts the cluster, on one of `nodes` after the other.
Steps roll_out_sbd(RunningCluster& cluster, const std::vector<Machine*>& nodes,
                   const Assignments& assignments);

}  // namespace systole::crmd::machines
