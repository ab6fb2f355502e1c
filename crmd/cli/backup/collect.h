#pragma once

#include "crmd/cli/backup/archive.h"
#include "crmd/cli/nodes/running_cluster.h"

namespace systole::crmd::backup {

/// Writes a backup of the cluster, which need not be running. A node that cannot be reached, or has
/// lost its files, is saved with the files of this machine; `steps` says so.
base::Result<void> make_backup(nodes::RunningCluster& cluster, const std::string& path,
                               nodes::Steps& steps);

}  // namespace systole::crmd::backup
