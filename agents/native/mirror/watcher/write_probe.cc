#include "agents/native/mirror/watcher/write_probe.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <mutex>
#include <thread>

#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/disk/block_devices.h"
#include "agents/native/mirror/watcher/storage_probe.h"
#include "lib/base/strings.h"
#include "lib/process/boot_clock.h"

namespace systole::mirror {
namespace {

constexpr Seconds kEntryInterval{5};
constexpr Seconds kSyncedWriteInterval{120};

/// The kernel waits for a thaw before it finds that there is no such attribute.
void enter_as_writer(int directory) {
  fremovexattr(directory, "trusted.systole.absent");
}

/// A file with a name would disturb databases, and would change the directory below a backup.
void write_synced(int directory) {
  const int file = openat(directory, ".", O_TMPFILE | O_WRONLY, 0600);
  if (file >= 0 && write(file, "\n", 1) == 1) fsync(file);
}

/// An unmount kills the processes that use the file system, and a freeze makes them unkillable, so
/// a child does the work. An error is an answer too: the mount's monitor deals with a file system
/// that is read-only or has shut down, and the watcher reports a full one.
void run_in_child(const mounts::Mount& mount, void (*work)(int directory)) {
  const pid_t child = fork();
  if (child == 0) {
    closefrom(0);
    prctl(PR_SET_NAME, "systole-probe");
    const int directory = open(mount.target.c_str(), O_RDONLY | O_DIRECTORY);
    struct stat status {};
    if (fstat(directory, &status) == 0 && status.st_dev == mount.number) work(directory);
    _exit(0);
  }
  while (child > 0 && waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
}

}  // namespace

struct WriteProbe::Shared {
  std::int64_t minor = 0;
  std::atomic<bool> is_entering = false;
  std::atomic<bool> is_writing = false;
  std::atomic<std::uint64_t> probes = 0;
  std::mutex mutex;
  std::string directory;  ///< protected by `mutex`

  void probe(const mounts::Mount& mount, std::atomic<bool>& is_pending, void (*work)(int)) {
    {
      const std::lock_guard lock(mutex);
      directory = mount.target;
    }
    is_pending = true;
    run_in_child(mount, work);
    ++probes;
    is_pending = false;
  }

  [[noreturn]] void run() {
    for (Milliseconds next_write{};; std::this_thread::sleep_for(kEntryInterval)) {
      const DrbdState drbd = read_drbd(minor).value_or(std::nullopt).value_or(DrbdState());
      const auto mount = drbd.is_primary ? find_drbd_mount(minor) : std::nullopt;
      if (!mount || mount->read_only) continue;
      probe(*mount, is_entering, enter_as_writer);
      // At the beginning of a resync, DRBD holds writes back without counting them as pending.
      const bool may_be_held = drbd.is_linked() && !drbd.is_in_sync() && drbd.percent == 0;
      if (process::time_since_boot() < next_write && !may_be_held) continue;
      probe(*mount, is_writing, write_synced);
      next_write = process::time_since_boot() + kSyncedWriteInterval;
    }
  }
};

WriteProbe::WriteProbe(std::int64_t minor) : shared_(std::make_shared<Shared>()) {
  shared_->minor = minor;
  std::thread([shared = shared_] { shared->run(); }).detach();
}

WriteActivity WriteProbe::activity() const {
  const BlockCounters counters = read_counters(base::cat("drbd", shared_->minor));
  return {.completed = counters.write_milliseconds,
          .has_pending_writes = counters.has_pending_writes,
          .is_probe_entering = shared_->is_entering,
          .is_probe_writing = shared_->is_writing,
          .probes = shared_->probes};
}

void WriteProbe::complete(model::MirrorReport& report) const {
  if (!report.is_frozen) return;
  const std::lock_guard lock(shared_->mutex);
  if (shared_->directory.find_first_of(" \t\r\n") == std::string::npos)
    report.directory = shared_->directory;
}

}  // namespace systole::mirror
