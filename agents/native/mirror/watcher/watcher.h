#pragma once

#include <string>

/// The daemon that runs beside each copy, from the agent's start to its stop. It feeds the core
/// with DRBD's state, the CIB and the disk's progress, and carries its decisions out. It keeps
/// running while the cluster is in maintenance or its daemons restart.
namespace systole::mirror {

/// The main() of the watcher.
int run_watcher(const std::string& mirror);

}  // namespace systole::mirror
