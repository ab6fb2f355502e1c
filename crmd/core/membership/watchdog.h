#pragma once

#include "crmd/core/membership/membership_state.h"

namespace systole::crmd {

/// After every step: leaves where the property `stonith-watchdog-timeout` has the others count on
/// this node's watchdog, and there is none or it takes too long. As in Pacemaker the cluster
/// software then stays down.
void check_own_watchdog(const MembershipContext& state);

}  // namespace systole::crmd
