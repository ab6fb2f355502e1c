#pragma once

#include "crmd/core/state.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"

/// A node leaves in good order: its wish becomes the attribute "shutdown", for which the next plan
/// moves its resources away and then tells it to leave.
///
/// Where that cannot be done (a stop that failed and blocks), the controller gives up after
/// shutdown-escalation and ends without having been told to. To the others the node is unclean
/// then, and is fenced. Without fencing it never gives up: they would start what still runs on it.
namespace systole::crmd {

void on_shutdown_request(ControllerState& state, const event::ShutdownRequested& request);
void on_shutdown_wish(ControllerState& state, NodeNumber sender,
                      const message::ShutdownWish& message);
void on_shutdown_overdue(ControllerState& state);

/// Whether `cib` shows that the DC has told `node` to leave. It does so only after it has stopped
/// all managed resources there; in maintenance mode there are none.
bool has_leave_order(xml::Element cib, NodeNumber node);

}  // namespace systole::crmd
