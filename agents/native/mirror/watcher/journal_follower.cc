#include "agents/native/mirror/watcher/journal_follower.h"

#include <thread>
#include <utility>

#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/disk/block_devices.h"
#include "agents/native/mirror/disk/journal.h"
#include "lib/base/log.h"
#include "lib/process/boot_clock.h"

namespace systole::mirror {
namespace {

constexpr Seconds kJournalLookInterval{2};
constexpr Seconds kMarkInterval{10};

class JournalFollower {
 public:
  JournalFollower(std::string mirror, std::int64_t minor)
      : mirror_(std::move(mirror)), minor_(minor) {}

  base::Result<void> look() {
    const std::string disk = backing_disk(minor_);
    const DrbdState drbd = read_drbd(minor_).value_or(std::nullopt).value_or(DrbdState());
    if (disk.empty() || drbd.disk == DiskState::kDiskless) return {};
    if (drbd.disk == DiskState::kInconsistent) {
      noted_writes_.reset();
      return forget_journal_mark(mirror_);
    }
    const std::uint64_t writes = read_counters(disk).written_sectors;
    if (noted_writes_ == writes) return {};
    // A short resync can go unseen, and can replace writes that the peer never got.
    if (process::time_since_boot() < next_mark_ && !has_gone_back(mirror_, disk)) return {};
    next_mark_ = process::time_since_boot() + kMarkInterval;
    base::Result<void> done = note_journal_end(mirror_, disk);
    if (done) noted_writes_ = writes;
    return done;
  }

 private:
  std::string mirror_;
  std::int64_t minor_;
  std::optional<std::uint64_t> noted_writes_;
  Milliseconds next_mark_{};
};

}  // namespace

void follow_journal(const std::string& mirror, std::int64_t minor) {
  std::thread([follower = JournalFollower(mirror, minor)]() mutable {
    for (std::string logged;; std::this_thread::sleep_for(kJournalLookInterval)) {
      const base::Result<void> done = follower.look();
      if (!done && std::exchange(logged, done.error().message) != done.error().message)
        base::log(base::LogLevel::kWarning, logged, ", ignoring");
    }
  }).detach();
}

}  // namespace systole::mirror
