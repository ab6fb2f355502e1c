#pragma once

#include <optional>
#include <string>
#include "agents/native/common/call.h"
#include "agents/native/filesystem/config.h"
#include "agents/native/filesystem/mounts.h"

namespace systole::native::filesystem {

/// The resource's mount: the lowest mount on its directory that shows its device. Null if none.
///
/// Disks are compared by device number. A mount that was remembered also counts, so that it is
/// still found after the name of its device or the source of its bind mount has disappeared.
const Mount* find_own_mount(const Call& call, const Config& config, const Mounts& table);

/// Records the mount in the resource's state file. A failure is logged and tolerated.
void remember(const Call& call, const Config& config, const Mount& mount);
base::Result<void> forget(const Call& call);

/// The block device of the remembered mount, if no other mount may keep it after a stop.
std::optional<std::string> remembered_disk(const Call& call, const Config& config);

/// The configured block device, if this node uses its file system and no second node may do so.
std::optional<std::string> disk_in_use(const Config& config);

}  // namespace systole::native::filesystem
