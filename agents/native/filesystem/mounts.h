#pragma once

#include <sys/types.h>
#include <string>
#include <string_view>
#include <vector>
#include "agents/native/filesystem/config.h"
#include "lib/base/result.h"

namespace systole::native::filesystem {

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
};
using Mounts = std::vector<Mount>;

/// The mounts that a process sees. Reading them touches none of the file systems.
base::Result<Mounts> read_mounts(std::string_view process = "self");

/// `top` and all mounts below or over it. Each mount comes before its parent.
Mounts subtree(const Mounts& table, const Mount& top);

/// The visible mount that contains a resolved path, or null.
const Mount* containing_mount(const Mounts& table, std::string_view path);

/// An absolute path as the mount table writes it. Its end need not exist.
std::string resolve_path(const std::string& path);

/// Whether `path` is `directory` or lies below it.
bool is_within(std::string_view path, std::string_view directory);

/// Mounts as mount(8) does, with helpers such as mount.nfs, but never falls back to read-only.
/// kUnsupported if the kernel does not know the type.
base::Result<void> attach(const Config& config);

/// Unmounts the topmost mount of a directory. `flags` is 0 or MNT_FORCE.
base::Result<void> detach(const std::string& target, int flags);

}  // namespace systole::native::filesystem
