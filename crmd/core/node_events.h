#pragma once

#include "crmd/core/state.h"

/// Messages about nodes and quorum that concern several parts.
namespace systole::crmd {

void handle_report(ControllerState& state, NodeNumber sender, const message::Report& message);
void handle_fenced(ControllerState& state, const message::Fenced& message);
void handle_quorum(ControllerState& state, NodeNumber sender, const message::Quorum& message);

/// The DC's order to leave. A condemned node that may still run services resets itself instead.
void handle_leave(ControllerState& state, NodeNumber sender, const message::Leave& message);

/// Whether the node's history shows a resource that may be running, other than a fence device.
bool may_run_services(const Replica& replica, NodeNumber node);

}  // namespace systole::crmd
