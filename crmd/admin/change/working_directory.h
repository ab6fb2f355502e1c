#pragma once

#include <unistd.h>

#include <tuple>

namespace systole::crmd::change {

/// Call this before anything that may stop a resource on this node, and after the last use of a
/// relative path. The stop of a mount kills every process whose working directory is in it.
inline void leave_working_directory() {
  // A command that cannot enter the root directory can still do its work.
  std::ignore = ::chdir("/");
}

}  // namespace systole::crmd::change
