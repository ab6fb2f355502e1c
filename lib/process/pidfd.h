#pragma once

#include <sys/types.h>

#include "lib/process/unique_fd.h"

/// The system calls for process descriptors. Each returns an empty descriptor if it fails.
namespace systole::process {

UniqueFd open_pidfd(pid_t pid, int flags = 0);

/// A duplicate of a descriptor that another process has open. It needs Linux 5.6, and the right to
/// trace that process.
UniqueFd duplicate_from(const UniqueFd& pidfd, int descriptor);

}  // namespace systole::process
