#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lib/model/node_warnings.h"

namespace systole::crmd {

/// The file system of one folder, in bytes.
struct DiskSpace {
  std::string path;
  std::uint64_t size = 0;
  std::uint64_t free = 0;  ///< for a user other than root
};

/// Leaves out the folders that do not exist and the file systems that have no size.
std::vector<DiskSpace> read_disk_space(const std::vector<std::string>& paths);

/// The fullest disk that has less than 32 MiB free, or less than both 256 MiB and a tenth of its
/// size. The free space is rounded up to a power of two, and the warning `shown` stays until there
/// is clearly more, so that the CIB does not change with every file that is written.
std::optional<model::LowDisk> find_low_disk(const std::vector<DiskSpace>& disks,
                                            const std::optional<model::LowDisk>& shown);

}  // namespace systole::crmd
