#pragma once

#include <sys/types.h>

#include <string>

#include "lib/base/result.h"

/// The process of sbd that watches the cluster manager pings once and then blocks until it can
/// connect to the CIB. If the controller exits before that, the watcher does not ping the next
/// supervisor, which therefore must not wait for a ping before it starts a controller.
namespace systole::supervisor {

/// Records in `folder`, which is in memory, that the watcher `pid` has pinged.
base::Result<void> remember_sbd_watcher(const std::string& folder, pid_t pid);

/// Whether the watcher that was recorded in `folder` is still running.
bool sbd_watcher_is_running(const std::string& folder);

/// Whether process `pid` runs a program named sbd.
bool is_sbd_process(pid_t pid);

}  // namespace systole::supervisor
