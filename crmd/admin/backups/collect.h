#pragma once

#include "crmd/admin/backups/archive.h"
#include "crmd/admin/machines/running_cluster.h"

namespace systole::crmd::backups {

/// Writes a backup of the cluster, which need not be running. A node that cannot be reached, or has
/// lost its files, is saved with the files of this machine; `steps` says so.
base::Result<void> make_backup(machines::RunningCluster& cluster, const std::string& path,
                               machines::Runner& runner);

}  // namespace systole::crmd::backups
