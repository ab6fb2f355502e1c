#include "agents/native/mirror/control/run_lock.h"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <chrono>
#include <thread>

#include "agents/native/mirror/control/settings.h"
#include "lib/process/file.h"

namespace systole::mirror {

base::Result<process::UniqueFd> lock_run_file(std::string_view mirror, std::string_view ending) {
  constexpr std::chrono::seconds kLockTimeout{35};
  if (auto made = make_run_folder(); !made) return made.error();
  const std::string path = run_path(mirror, ending);
  process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0600));
  if (!file) return process::system_error("create " + path, errno);
  const auto deadline = std::chrono::steady_clock::now() + kLockTimeout;
  while (flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    if (std::chrono::steady_clock::now() > deadline)
      return {base::Errc::kBusy, "another process has locked " + path};
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return file;
}

}  // namespace systole::mirror
