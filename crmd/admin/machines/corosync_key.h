#pragma once

#include <string>
#include <vector>
#include "crmd/admin/machines/conf_file.h"
#include "crmd/admin/machines/step.h"

/// The key with which Corosync encrypts its traffic.
namespace systole::crmd::machines {

base::Result<std::string> make_key();

/// The file from which Corosync reads its key.
std::string key_path(ConfSection conf);

/// Runs `writes`, which must leave the same key on all `nodes`, and then has each running Corosync
/// load it. Otherwise, the next node that restarts could not join. The last node is this machine.
Steps key_rollout(const std::vector<Machine*>& nodes, Steps writes);

/// Whether a key_rollout() was begun on this machine, and has not been finished.
base::Result<bool> has_unloaded_key(Machine& own);

}  // namespace systole::crmd::machines
