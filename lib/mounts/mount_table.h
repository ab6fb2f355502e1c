#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "lib/base/result.h"

namespace systole::mounts {

/// One line of the kernel's mount table.
struct Mount {
  int id = 0;
  int parent = 0;
  dev_t number = 0;  ///< of the block device, or an anonymous number with major 0
  std::string root;  ///< the directory of the file system that is mounted
  std::string target;
  std::string source;
  std::string type;
  bool read_only = false;  ///< the mount or its whole file system
  /// Peer groups, or 0 (mount_namespaces(7)). The mount exchanges events with `peer_group` and
  /// receives those of `master`. `propagate_from` is the nearest visible group above `master`.
  int peer_group = 0;
  int master = 0;
  int propagate_from = 0;
  uint64_t subvolume = 0;  ///< the id of the Btrfs subvolume that contains `root`, or 0
};

enum class BadLines : std::uint8_t { kFail, kSkip };

/// Reads an open /proc/PID/mountinfo from its beginning; errors call it `name`. This touches none
/// of the file systems. The caller still gets the descriptor's notice of a change.
base::Result<std::vector<Mount>> read_table(int fd, const std::string& name, BadLines bad_lines);

}  // namespace systole::mounts
