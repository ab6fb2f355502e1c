#pragma once

#include <string_view>

#include "agents/native/lvs/control/run_files.h"
#include "lib/base/duration.h"
#include "lib/base/result.h"

namespace systole::lvs {

/// Starts the resource's checker as a daemon, unless it is running. Its socket accepts requests
/// when this returns. The directory of `files` must exist.
base::Result<void> start_checker(const RunFiles& files, std::string_view resource);

/// Ends the checker, with SIGKILL if SIGTERM has not worked after `grace`, waits until it has
/// exited, and removes its files. Succeeds if it was not running.
base::Result<void> stop_checker(const RunFiles& files, base::Milliseconds grace);

}  // namespace systole::lvs
