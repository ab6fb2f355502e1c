#pragma once

#include <optional>
#include <string>
#include "agents/native/common/call.h"
#include "agents/native/filesystem/config.h"
#include "agents/native/filesystem/mounts.h"
#include "agents/native/filesystem/record.h"

namespace systole::native::filesystem {

/// The resource's mount: the lowest mount on its directory that shows its device. Null if none.
///
/// Disks are compared by device number. The remembered mount is found by the kernel's ids, so it
/// also counts after its device, its source or its mount point has got another name.
const Mount* find_own_mount(const Call& call, const Config& config, const Mounts& table);

/// Describes a mount of `table`, and writes that to the resource's state file.
Record remember(const Call& call, const Config& config, const Mount& mount, const Mounts& table);

/// Whether the kernel holds the remembered disk, and not a later one with its number.
bool holds_disk(const Config& config, const Record& record);

/// The configured block device, or the loop device of the configured image, if the kernel holds it.
std::optional<std::string> claimed_device(const Config& config);

/// The configured disk, if this node uses its file system and no second node may do so.
std::optional<std::string> disk_in_use(const Config& config, const Mounts& table);

}  // namespace systole::native::filesystem
