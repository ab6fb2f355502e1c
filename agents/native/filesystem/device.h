#pragma once

#include <sys/types.h>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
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

/// A value that libblkid finds on the device itself, such as TYPE or UUID. Empty if there is none.
std::string probe_value(const std::string& path, const char* name);

/// Fails if the device cannot be opened, and explains it for a DRBD device that is not primary.
base::Result<void> check_accessible(const std::string& path);

/// Whether this node's kernel holds the block device, as it does for a mount in any namespace.
bool is_claimed(const std::string& path);

/// Reads a block past the page cache, which does not show what other nodes have written.
base::Result<void> read_block(const std::string& path, uint64_t index, Block& block);

}  // namespace systole::native::filesystem
