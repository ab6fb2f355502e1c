#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace systole::executor::finder {

/// A process that an agent has left running.
struct Daemon {
  pid_t pid = 0;
  std::string resource{};  ///< its OCF_RESOURCE_INSTANCE
  bool operator==(const Daemon&) const = default;
};

/// The daemons of all resources, oldest first, read from the proc file system at `proc`.
///
/// A daemon has OCF_RESOURCE_INSTANCE in its environment and has outlived its parent. Its own
/// children, which are the workers of the service, are therefore left out, and so are agents that
/// are still running. The kernel gives such an orphan to process 1 or to another ancestor of the
/// executor, which is an ancestor of `self` too.
std::vector<Daemon> find_daemons(const std::string& proc, pid_t self);

}  // namespace systole::executor::finder
