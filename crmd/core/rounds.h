#pragma once

#include "crmd/core/state.h"

/// A round of agreement (crmd/core/replication/agreement.h) collects and replaces the state of all
/// parts.
namespace systole::crmd {

void handle_view(ControllerState& state, const event::ViewChanged& event);
void handle_sync_begin(ControllerState& state, NodeNumber sender,
                       const message::SyncBegin& message);
void handle_summary(ControllerState& state, NodeNumber sender, message::Summary message);

/// Completes the round if the replica and the configuration that it needs have arrived.
void complete_when_transferred(ControllerState& state);

}  // namespace systole::crmd
