#include "agents/native/filesystem/superblock.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <charconv>
#include <chrono>
#include "agents/native/filesystem/bounded.h"
#include "agents/native/filesystem/proc.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

/// Inside the kernel, the minor number has this many bits.
constexpr unsigned kMinorBits = 20;
constexpr std::chrono::milliseconds kWatchTime(500);

}  // namespace

std::optional<SuperblockWatch> SuperblockWatch::open(const std::string& path) {
  process::UniqueFd inotify(inotify_init1(IN_CLOEXEC));
  if (!inotify || inotify_add_watch(inotify.get(), path.c_str(), IN_UNMOUNT) < 0)
    return std::nullopt;
  return SuperblockWatch(std::move(inotify));
}

dev_t SuperblockWatch::number() const {
  constexpr std::string_view kKey = " sdev:";
  const std::string text = read_in_proc(base::cat("self/fdinfo/", inotify_.get()));
  const size_t found = text.find(kKey);
  if (found == std::string::npos) return 0;
  unsigned number = 0;
  std::from_chars(text.data() + found + kKey.size(), text.data() + text.size(), number, 16);
  return makedev(number >> kMinorBits, number & ((1U << kMinorBits) - 1));
}

bool SuperblockWatch::is_alive() const {
  pollfd ended{inotify_.get(), POLLIN, 0};
  return poll(&ended, 1, 0) <= 0;
}

bool lies_on(const std::string& path, dev_t number) {
  struct statx status {};
  if (statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, 0, &status) == 0) {
    if (makedev(status.stx_dev_major, status.stx_dev_minor) == number) return true;
    if (status.stx_dev_major != 0 || major(number) != 0) return false;
  }
  // A watch needs a check of permissions, which can ask a server.
  const base::Result<void> same = run_bounded("watch " + path, kWatchTime, [&] {
    const std::optional<SuperblockWatch> watch = SuperblockWatch::open(path);
    if (watch && watch->number() == number) return base::Result<void>();
    return base::Result<void>(base::Errc::kNotFound, "it lies elsewhere");
  });
  return same.ok();
}

}  // namespace systole::native::filesystem
