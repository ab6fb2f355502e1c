#pragma once

#include <sys/types.h>

#include <chrono>
#include <string>

#include "lib/base/result.h"

/// The background processes that repeat announcements. They end by themselves when the address
/// goes, and stop waits for that, so that nothing of the resource runs after it.
namespace systole::native::ip {

/// Adds a process to the list in the state file `path`, and drops those that have ended.
base::Result<void> record_announcer(const std::string& path, pid_t pid);

/// Waits at most `limit` until the listed processes have ended, and then removes the list.
base::Result<void> await_announcers(const std::string& path, std::chrono::milliseconds limit);

}  // namespace systole::native::ip
