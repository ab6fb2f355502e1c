#pragma once

#include <sys/types.h>

#include <array>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "crmd/survey/core/memory.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

struct fanotify_event_metadata;

namespace systole::observer {

struct WatchedMounts {
  std::vector<std::string> targets{};
  bool is_root_lent = false;  ///< see Disk

  bool operator==(const WatchedMounts&) const = default;
};

/// The kernel's notices of opened files (fanotify(7)).
///
/// They are mere notifications, so no open() waits for them. They name a file by a handle, so an
/// unread notice keeps no mount busy. Overlayfs and subvolumes of Btrfs give no handles. For such a
/// root file system, which is never unmounted, the notices carry descriptors instead.
class OpenEvents {
 public:
  static base::Result<OpenEvents> open();

  /// For poll(); -1 for a kind of notice that the kernel lacks.
  std::array<int, 2> fds() const { return {with_handles_.get(), with_descriptors_.get()}; }

  /// Returns whether all of these file systems are now watched.
  bool mark(const WatchedMounts& mounts);
  void unmark();
  /// Until the next mark(), only writes are reported.
  void unmark_reads(const WatchedMounts& mounts);

  using Wants = std::function<bool(pid_t)>;
  using Take = std::function<void(const std::string& path, Access)>;
  /// Reads a limited number of notices without waiting. Calls `take` for one right after `wants`
  /// has accepted its process.
  void read(const Wants& wants, const Take& take);

 private:
  bool read_from(int fd, const Wants& wants, const Take& take);
  std::string path_of(const fanotify_event_metadata& event, char* record) const;

  process::UniqueFd with_handles_;
  process::UniqueFd with_descriptors_;
  std::map<std::pair<int, int>, std::string> targets_;  ///< by the id of the file system
};

}  // namespace systole::observer
