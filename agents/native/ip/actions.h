#pragma once

#include "agents/native/common/call.h"
#include "agents/native/common/outcome.h"

namespace systole::native::ip {

Outcome start(const Call& call);
/// Succeeds only when the kernel no longer lists the resource's address.
Outcome stop(const Call& call);
/// Depth 10 also asks the network whether another machine has the address.
Outcome monitor(const Call& call);
/// Also looks for the interface, unless OCF_CHECK_LEVEL is 0.
Outcome validate(const Call& call);
/// Only validates, because every action reads the reloadable parameters anew.
Outcome reload(const Call& call);

}  // namespace systole::native::ip
