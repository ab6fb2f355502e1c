#pragma once

#include "crmd/core/state.h"

namespace systole::crmd {

/// After every step: leaves where the property `stonith-watchdog-timeout` has the others count on
/// this node's watchdog, and there is none or it takes too long. As in Pacemaker the cluster
/// software then stays down.
void check_own_watchdog(ControllerState& state);

}  // namespace systole::crmd
