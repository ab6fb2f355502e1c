#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agents/native/mirror/core/disk_choice.h"

/// The block devices of this machine, from sysfs. udev's database is not used, because it has only
/// one of a copy's two signatures, and may not be complete early in a boot.
namespace systole::mirror {

/// The kernel's name, such as "sdb". Empty if the path leads to no block device.
std::string kernel_name_of(const std::string& path);

/// The kernel's name of the disk below a DRBD device. Empty if none is attached.
std::string backing_disk(std::int64_t minor);

/// The file in /dev of a device with this kernel's name.
std::string device_node(std::string name);

/// The kernel's statistics of a device; zeros if it does not exist.
struct BlockCounters {
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;  ///< with discards and flushes
  std::uint64_t written_sectors = 0;
  /// Grows when a write or a discard ends. Some kernels count DRBD's `writes` as they begin.
  std::uint64_t write_milliseconds = 0;
  bool has_pending_writes = false;
};
BlockCounters read_counters(const std::string& name);

/// These two read no label. The list leaves out DRBD's devices, and all that are built on them.
BlockDevice describe_device(const std::string& name);
std::vector<BlockDevice> list_free_devices();

/// A device that fails, or does not answer within some seconds, keeps an empty label. This forks,
/// so the process must have only one thread.
void read_labels(std::vector<BlockDevice>& devices);

/// Describes one device, with its label.
BlockDevice read_device(const std::string& name);

}  // namespace systole::mirror
