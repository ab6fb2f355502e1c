#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "lib/process/command.h"

namespace systole::process {

/// The live processes (no zombies) of process group `group`, from /proc.
std::vector<Survivor> group_members(pid_t group);

/// The live processes of session `session`, from /proc.
std::vector<Survivor> session_members(pid_t session);

/// The live processes whose program has this name.
std::vector<Survivor> processes_named(std::string_view name);

/// The addresses of a process's code and stack, as an opaque text; empty if they cannot be read.
/// The kernel chooses them at random for each execution, and a fork inherits them. They therefore
/// identify the workers of a daemon even after these have changed their session and environment.
std::string memory_layout(pid_t pid);

/// The live processes that have this memory_layout().
std::vector<Survivor> processes_with_layout(const std::string& layout);

}  // namespace systole::process
