#pragma once

#include <string>
#include <string_view>
#include <vector>
#include "agents/native/filesystem/config.h"
#include "lib/base/result.h"
#include "lib/mounts/mount_table.h"

namespace systole::native::filesystem {

using mounts::Mount;
using Mounts = std::vector<Mount>;

/// The mounts that the calling thread sees. Reading them touches none of the file systems.
base::Result<Mounts> read_mounts();

/// The mount with this id, or null.
const Mount* find_mount(const Mounts& table, int id);

/// Whether an access to this type of file system can wait for a server or for another node.
bool is_remote_type(std::string_view type);

/// The visible mount that contains a resolved path, or null.
const Mount* containing_mount(const Mounts& table, std::string_view path);

/// An absolute path as the mount table writes it. Its end need not exist.
std::string resolve_path(const std::string& path);

/// Whether `path` is `directory` or lies below it.
bool is_within(std::string_view path, std::string_view directory);

/// Mounts as mount(8) does, with helpers such as mount.nfs, but never falls back to read-only.
/// kUnsupported if the kernel does not know the type.
base::Result<void> attach(const Config& config);

/// Unmounts the topmost mount of a directory. `flags` is made of MNT_FORCE and MNT_DETACH.
base::Result<void> detach(const std::string& target, int flags);

}  // namespace systole::native::filesystem
