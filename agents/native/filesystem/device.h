#pragma once

#include <sys/types.h>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>
#include "lib/base/result.h"

namespace systole::native::filesystem {

/// Aligned and sized for direct I/O on any disk.
struct alignas(4096) Block {
  std::array<unsigned char, 4096> bytes{};
};

/// The path of a device that is given by its path or by a tag such as UUID=. Empty if it is absent.
std::string find_device(const std::string& name);

/// The device number, if the path leads to a block device.
std::optional<dev_t> block_number(const std::string& path);

/// A path of the block device with this number: `hint` if it leads there, or else the kernel's name
/// below /dev. Empty if there is none.
std::string block_path(dev_t number, const std::string& hint);

/// The kernel's sequence number of a disk, which changes when another disk or image gets its device
/// number. 0 if it is unknown.
uint64_t disk_sequence(dev_t number);

/// A number that changes when the kernel has released the disk's file system and mounts it anew:
/// the inode of its directory in /sys/fs. 0 if it is not mounted, or if its driver has none.
uint64_t superblock_serial(dev_t number, const std::string& type);

/// The path by which a loop device has opened its file, in any namespace. Empty for other devices.
std::string backing_file(dev_t number);

/// Whether the block device is a loop device for this image file.
bool is_loop_of(dev_t number, const std::string& image);

/// The paths of the loop devices of an image file.
std::vector<std::string> loops_of(const std::string& image);

/// A value that libblkid finds on the device itself, such as TYPE or UUID. Empty if there is none.
std::string probe_value(const std::string& path, const char* name);

/// Fails if the device cannot be opened, and explains it for a DRBD device that is not primary.
base::Result<void> check_accessible(const std::string& path);

/// Whether this node's kernel holds the block device, as it does for a mount in any namespace.
bool is_claimed(const std::string& path);

/// Reads a block past the page cache, which does not show what other nodes have written.
base::Result<void> read_block(const std::string& path, uint64_t index, Block& block);

}  // namespace systole::native::filesystem
