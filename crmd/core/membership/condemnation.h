#pragma once

#include "crmd/core/membership/membership_state.h"
#include "crmd/core/wire/message.h"

/// A node that is said to have been fenced and is alive: a person confirmed it in error, a device
/// hit another node, or one that cuts off storage only. Its resources must not be started elsewhere
/// beside it, and it must not stay. It is shut down in good order, and reset where that takes too
/// long or the property `fence-reaction` asks for it; the fencing counts once it is gone.
namespace systole::crmd {

/// Returns whether the node has to shut down because of this message.
bool on_condemned(const MembershipContext& state, const message::Condemned& message);

/// After every step: starts this node's time to leave once it is condemned, and shortens it where a
/// device's word follows a person's.
void watch_own_condemnation(const MembershipContext& state);
void on_reset_timer(const MembershipContext& state);

}  // namespace systole::crmd
