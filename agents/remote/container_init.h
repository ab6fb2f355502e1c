#pragma once

#include <optional>

namespace systole::remoted {

/// Sets the variables of the container's settings files. Those that the container was started with
/// take precedence. Problems go to standard error, because the log depends on these variables.
void load_container_environment();

/// For process 1 of a container, before it has any thread. Forks the daemon and returns nothing in
/// it. Process 1 reaps orphans, passes SIGTERM and SIGINT on, and forks the daemon again after a
/// crash, because its own end would kill the container's services. It returns its exit code.
std::optional<int> run_container_init();

}  // namespace systole::remoted
