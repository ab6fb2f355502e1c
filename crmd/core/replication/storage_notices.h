#pragma once

#include "crmd/core/state.h"
#include "crmd/core/wire/event.h"

/// Reports this node's conflict files and disk errors to administrators: in the log, to alert
/// agents, and in this node's `node_state` (lib/cib/storage_notices.h), where crm_mon finds them.
namespace systole::crmd {

void on_conflicts_listed(ControllerState& state, const event::ConflictsListed& event);

/// Reports what has changed. Called at the end of every step.
void publish_storage_notices(ControllerState& state);

}  // namespace systole::crmd
