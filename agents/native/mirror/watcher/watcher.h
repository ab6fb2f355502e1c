#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"

/// The daemon that runs beside each copy, from the agent's start to its stop. It feeds the core
/// with DRBD's state, the CIB and the disk's progress, and carries its decisions out. It keeps
/// running while the cluster is in maintenance or its daemons restart.
namespace systole::mirror {

/// The agent's program becomes the watcher if this is its argv[0].
inline constexpr std::string_view kWatcherProgram = "systole-mirror";

/// Does nothing if the watcher runs. The mirror must have its settings.
base::Result<void> start_watcher(const std::string& mirror);
base::Result<void> stop_watcher(const std::string& mirror);

/// The main() of the watcher.
int run_watcher(const std::string& mirror);

}  // namespace systole::mirror
