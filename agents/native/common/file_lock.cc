#include "agents/native/common/file_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <thread>

#include "agents/native/common/small_file.h"

namespace systole::native {

base::Result<process::UniqueFd> lock_file(const std::string& path, std::chrono::milliseconds wait) {
  // If this fails for a reason that matters, open() reports it.
  mkdir(path.substr(0, path.rfind('/')).c_str(), 0755);
  process::UniqueFd file(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!file) return system_error("open " + path, errno);
  const auto deadline = std::chrono::steady_clock::now() + wait;
  while (flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return system_error("lock " + path, errno);
    if (std::chrono::steady_clock::now() >= deadline) {
      return {base::Errc::kBusy, "another process holds the lock " + path};
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  return file;
}

}  // namespace systole::native
