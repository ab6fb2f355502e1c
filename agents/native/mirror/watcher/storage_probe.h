#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "agents/native/mirror/core/observation.h"
#include "lib/mounts/mount_table.h"

namespace systole::mirror {

/// The first mount of a DRBD device. This touches no file system.
std::optional<mounts::Mount> find_drbd_mount(std::int64_t minor);

/// Looks at the disk below a DRBD device, and at the file system above it. Each has a thread of its
/// own, because these calls do not return while a disk stalls. The threads end with the process.
class StorageProbe {
 public:
  explicit StorageProbe(std::int64_t minor);

  /// Neither of these waits for the disk.
  DiskActivity activity() const;
  std::optional<FileSystemState> file_system() const;

 private:
  struct Shared;
  std::int64_t minor_;
  std::shared_ptr<Shared> shared_;
};

}  // namespace systole::mirror
