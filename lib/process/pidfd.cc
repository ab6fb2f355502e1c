#include "lib/process/pidfd.h"

#include <sys/syscall.h>
#include <unistd.h>

namespace systole::process {

UniqueFd open_pidfd(pid_t pid, int flags) {
  return UniqueFd(static_cast<int>(syscall(SYS_pidfd_open, pid, flags)));
}

UniqueFd duplicate_from(const UniqueFd& pidfd, int descriptor) {
  return UniqueFd(static_cast<int>(syscall(SYS_pidfd_getfd, pidfd.get(), descriptor, 0)));
}

}  // namespace systole::process
