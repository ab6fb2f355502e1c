#pragma once

#include <system_error>

#include "lib/base/result.h"
#include "lib/base/strings.h"

namespace systole::daemon {

/// Calls `start`, which creates a std::thread. Returns kBusy if the node has run out of processes
/// or memory: std::thread throws then, and that would end the daemon.
template <typename Start>
base::Result<void> try_to_start_thread(const Start& start) {
  try {
    start();
    return {};
  } catch (const std::system_error& error) {
    return {base::Errc::kBusy, base::cat("cannot create a thread: ", error.what())};
  }
}

}  // namespace systole::daemon
