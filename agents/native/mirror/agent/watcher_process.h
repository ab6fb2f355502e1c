#pragma once

#include <string>
#include <string_view>

#include "lib/base/duration.h"
#include "lib/base/result.h"

/// The agent's uses of the watcher's program.
namespace systole::mirror {

/// Does nothing if the watcher runs. The mirror must have its settings.
base::Result<void> start_watcher(const std::string& mirror);
base::Result<void> stop_watcher(const std::string& mirror);

/// Whether a package upgrade has replaced the program of the running watcher.
bool is_watcher_outdated(const std::string& mirror);

/// Tells the cluster that the copy and its watcher have stopped.
base::Result<void> publish_stop(const std::string& mirror, std::string_view primitive,
                                base::Milliseconds timeout);

}  // namespace systole::mirror
