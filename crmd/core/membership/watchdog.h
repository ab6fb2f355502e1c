#pragma once

#include "crmd/core/membership/membership_state.h"

namespace systole::crmd {

/// After every step: leaves where the property `stonith-watchdog-timeout` has the others count on
/// this node's watchdog, and there is none or it takes too long. As in Pacemaker the cluster
/// software then stays down.
void check_own_watchdog(const MembershipContext& state);

/// Whether other nodes may be waiting for this node's watchdog: it has lost them together with its
/// quorum, and the cluster fences it by watchdog.
bool may_be_counted_as_reset(const MembershipContext& state);

}  // namespace systole::crmd
