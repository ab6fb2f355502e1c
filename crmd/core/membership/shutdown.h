#pragma once

#include "crmd/core/membership/membership_state.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"

/// A node leaves in good order: its wish becomes the attribute "shutdown", for which the next plan
/// moves its resources away and then tells it to leave.
///
/// Where that cannot be done (a stop that failed and blocks), the controller gives up after
/// shutdown-escalation and ends without having been told to. To the others the node is unclean
/// then, and is fenced. Without fencing it never gives up: they would start what still runs on it.
namespace systole::crmd {

void on_shutdown_request(const MembershipContext& state, const event::ShutdownRequested& request);

/// After so long without an operation, none follows from the last one.
inline constexpr Milliseconds kStandstill = std::chrono::seconds(10);

/// The escalation is put off for as long as operations go on.
void on_shutdown_overdue(const MembershipContext& state, bool operations_go_on);

/// Whether `cib` shows that the DC has told `node` to leave. It does so only after it has stopped
/// all managed resources there; in maintenance mode there are none.
bool has_leave_order(xml::Element cib, NodeNumber node);

}  // namespace systole::crmd
