#pragma once

#include "crmd/core/replication/storage_state.h"
#include "crmd/core/wire/event.h"

/// Reports this node's conflict files and disk errors to administrators: in the log, to alert
/// agents, and in this node's `node_state` (lib/cib/storage_notices.h), where crm_mon finds them.
namespace systole::crmd {

void on_conflicts_listed(const StorageContext& state, const event::ConflictsListed& event);

/// Reports what has changed. Called at the end of every step. The CIB shows the notices once
/// the group has this node as a full member.
void publish_storage_notices(const StorageContext& state, bool is_member);

}  // namespace systole::crmd
