#include "agents/executor/shell/space_reserve.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>

#include "lib/base/log.h"

namespace systole::executor {
namespace {

constexpr off_t kReserveBytes = off_t{2} << 20;
constexpr off_t kReservePartBytes = off_t{128} << 10;

}  // namespace

SpaceReserve::SpaceReserve(const std::string& folder)
    : file_(open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600)) {
  make_room();
}

void SpaceReserve::make_room() {
  struct stat held {};
  struct statvfs space {};
  if (!file_ || fstat(file_.get(), &held) != 0 || fstatvfs(file_.get(), &space) != 0) return;
  const auto free_bytes = static_cast<off_t>(space.f_bavail * space.f_frsize);
  if (free_bytes >= 4 * kReserveBytes && held.st_size < kReserveBytes) {
    // After a failure, the next call tries again.
    [[maybe_unused]] const int refilled = fallocate(file_.get(), 0, 0, kReserveBytes);
  } else if (free_bytes < kReservePartBytes && held.st_size > 0 &&
             ftruncate(file_.get(), std::max(held.st_size - kReservePartBytes, off_t{0})) == 0) {
    base::log(base::LogLevel::kWarning,
              "The run-time file system is full; releasing reserved space for an operation");
  }
}

}  // namespace systole::executor
