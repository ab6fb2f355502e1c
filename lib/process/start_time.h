#pragma once

#include <sys/types.h>

#include <string>

namespace systole::process {

/// Tells a process from a later one with its id. Empty if it has ended.
std::string start_time_of(pid_t pid);

}  // namespace systole::process
