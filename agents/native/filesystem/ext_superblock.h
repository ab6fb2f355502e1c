#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include "lib/base/result.h"

namespace systole::native::filesystem {

/// The multiple mount protection of ext4, while it is marked as taken. A node that has the file
/// system mounted changes `sequence` regularly. A node that crashed leaves it unchanged.
struct MmpMark {
  uint32_t sequence = 0;
  bool by_fsck = false;  ///< fsck does not change the sequence
  std::string node;
  std::chrono::seconds interval{};
};

struct ExtState {
  bool has_journal = false;
  /// The kernel has met damage, and no check has repaired it. A crash alone does not set this.
  bool has_errors = false;
  std::optional<MmpMark> mark;
};

/// Reads an ext2, ext3 or ext4 file system from the disk. The layout is in the kernel's
/// Documentation/filesystems/ext4 (super.rst and mmp.rst).
base::Result<ExtState> read_ext_state(const std::string& device);

}  // namespace systole::native::filesystem
