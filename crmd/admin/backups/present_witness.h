#pragma once

#include <vector>

#include "crmd/admin/machines/new_node.h"
#include "crmd/admin/services/cluster_files.h"

namespace systole::crmd::backups {

/// Takes the witness's files out of those that a restore would write, because their record may have
/// been replaced, or may belong to a cluster that still runs. A stopped machine without such files
/// gets those of its peer instead. `pending` has a list for each node. Returns whether any of
/// them has a witness.
base::Result<bool> keep_present_witness(const std::vector<machines::NewNode>& nodes,
                                        std::vector<services::StoredFiles>& pending);

}  // namespace systole::crmd::backups
