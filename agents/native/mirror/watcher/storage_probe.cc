#include "agents/native/mirror/watcher/storage_probe.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>
#include <thread>

#include "agents/native/mirror/disk/block_devices.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::mirror {
namespace {

constexpr Seconds kReadInterval{2};
constexpr Seconds kFileSystemInterval{5};
constexpr unsigned kDrbdMajor = 147;
constexpr std::size_t kBlockSize = 4096;

/// An error is an answer too; DRBD deals with those.
void read_first_block(const std::string& disk) {
  const process::UniqueFd fd(open(("/dev/" + disk).c_str(), O_RDONLY | O_DIRECT | O_CLOEXEC));
  alignas(kBlockSize) std::array<char, kBlockSize> block{};
  if (fd) std::ignore = pread(fd.get(), block.data(), block.size(), 0);
}

std::int64_t percent_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 100 : static_cast<std::int64_t>(part * 100 / whole);
}

/// This opens nothing in the file system, because an unmount kills the processes that have.
std::optional<FileSystemState> inspect_file_system(std::int64_t minor) {
  const std::optional<mounts::Mount> mount = find_drbd_mount(minor);
  struct statvfs usage {};
  if (!mount || statvfs(mount->target.c_str(), &usage) != 0) return std::nullopt;
  const std::string errors =
      process::read_file(base::cat("/sys/fs/ext4/drbd", minor, "/errors_count")).value_or("");
  // As in df, the blocks that are reserved for root do not count.
  const std::uint64_t usable = usage.f_blocks - usage.f_bfree + usage.f_bavail;
  return FileSystemState{
      std::min(percent_of(usage.f_bavail, usable), percent_of(usage.f_favail, usage.f_files)),
      base::parse_integer<std::uint64_t>(base::trim(errors)) > 0U};
}

}  // namespace

std::optional<mounts::Mount> find_drbd_mount(std::int64_t minor) {
  const process::UniqueFd file(open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC));
  const auto table = mounts::read_table(file.get(), "mountinfo", mounts::BadLines::kSkip);
  if (!table) return std::nullopt;
  const auto mount = std::ranges::find(*table, makedev(kDrbdMajor, static_cast<unsigned>(minor)),
                                       &mounts::Mount::number);
  return mount == table->end() ? std::nullopt : std::optional(*mount);
}

struct StorageProbe::Shared {
  std::atomic<bool> is_reading = false;
  std::atomic<std::uint64_t> reads = 0;
  std::mutex mutex;
  std::optional<FileSystemState> file_system;  ///< protected by `mutex`
};

StorageProbe::StorageProbe(std::int64_t minor)
    : minor_(minor), shared_(std::make_shared<Shared>()) {
  std::thread([minor, shared = shared_] {
    for (;; std::this_thread::sleep_for(kReadInterval)) {
      const std::string disk = backing_disk(minor);
      if (disk.empty()) continue;
      shared->is_reading = true;
      read_first_block(disk);
      ++shared->reads;
      shared->is_reading = false;
    }
  }).detach();
  std::thread([minor, shared = shared_] {
    for (;; std::this_thread::sleep_for(kFileSystemInterval)) {
      const std::optional<FileSystemState> state = inspect_file_system(minor);
      const std::lock_guard lock(shared->mutex);
      shared->file_system = state;
    }
  }).detach();
}

DiskActivity StorageProbe::activity() const {
  const std::string disk = backing_disk(minor_);
  if (disk.empty()) return {};
  const BlockCounters counters = read_counters(disk);
  return {.is_probe_pending = shared_->is_reading,
          .probes = shared_->reads,
          .reads = counters.reads,
          .writes = counters.writes,
          .has_pending_writes = counters.has_pending_writes};
}

std::optional<FileSystemState> StorageProbe::file_system() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->file_system;
}

}  // namespace systole::mirror
