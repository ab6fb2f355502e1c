#pragma once

#include "lib/base/duration.h"
#include "lib/netlink/ipvs/table.h"

namespace systole::health {

/// The kernel completes TCP handshakes for a server that hangs, so a connection proves little.
/// Returns true if connections to `endpoint` wait on this machine, and their number never falls
/// within `timeout`.
bool is_accept_queue_stuck(const ipvs::Endpoint& endpoint, base::Milliseconds timeout);

}  // namespace systole::health
