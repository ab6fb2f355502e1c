#pragma once

#include <chrono>
#include <functional>
#include <string_view>
#include "lib/base/result.h"

namespace systole::native::filesystem {

/// Runs `work` in a child process and waits at most `limit` for it. A process that waits for a dead
/// disk cannot even be killed, so the agent itself must not do such work. At the limit the child
/// gets SIGKILL and is left behind, and the result is kTimeout with "cannot WHAT: ...".
base::Result<void> run_bounded(std::string_view what, std::chrono::milliseconds limit,
                               const std::function<base::Result<void>()>& work);

}  // namespace systole::native::filesystem
