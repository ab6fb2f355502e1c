#pragma once

#include "agents/native/common/call.h"
#include "agents/native/common/outcome.h"

namespace systole::native::filesystem {

Outcome start(const Call& call);
/// Succeeds only when the resource's mounts are gone and the kernel has released its device.
Outcome stop(const Call& call);
/// Depth 10 also reads from the storage, and depth 20 writes to it.
Outcome monitor(const Call& call);
/// Looks for the device only with OCF_CHECK_LEVEL=10, because another resource often provides it.
Outcome validate(const Call& call);

}  // namespace systole::native::filesystem
