#pragma once

#include <sys/types.h>
#include <optional>
#include <string>
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {

/// Watches a file system without keeping it busy. The kernel ends an inotify watch with IN_UNMOUNT
/// when the last mount of its file system, attached or not, has gone.
class SuperblockWatch {
 public:
  /// `path` is any file of the file system. Nothing if it cannot be watched.
  static std::optional<SuperblockWatch> open(const std::string& path);

  /// The device number that the mount table shows. For Btrfs and overlay, stat() gives others.
  dev_t number() const;
  bool is_alive() const;

 private:
  explicit SuperblockWatch(process::UniqueFd inotify) : inotify_(std::move(inotify)) {}

  process::UniqueFd inotify_;
};

/// Whether a file lies on the file system with this number in the mount table. This also works for
/// a mount that is in no table any more, and it waits only briefly for a dead server.
bool lies_on(const std::string& path, dev_t number);

}  // namespace systole::native::filesystem
