#pragma once

#include <chrono>
#include <string>

#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

namespace systole::native {

/// Locks a file exclusively until the descriptor is closed in this process and in its forks.
/// The file and its directory are created if needed. kBusy if the lock is still taken after `wait`.
base::Result<process::UniqueFd> lock_file(const std::string& path, std::chrono::milliseconds wait);

}  // namespace systole::native
