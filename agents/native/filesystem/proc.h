#pragma once

#include <sys/types.h>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>
#include "lib/process/unique_fd.h"

/// Small readers of /proc. A process can end at any time, so a missing file is not an error here.
namespace systole::native::filesystem {

/// Opens a file by its path below /proc. After the first call, this also works in another mount
/// namespace, whose /proc may be missing or may not show the agent.
process::UniqueFd open_in_proc(const std::string& path);
std::string read_in_proc(const std::string& path);

/// The names in a directory that do not start with a dot.
std::vector<std::string> entries_of(const std::string& directory);
/// The ids of the processes in /proc, or of the threads in /proc/PID/task.
std::vector<int> ids_in(const std::string& directory);
std::string link_text(const std::string& path);

/// The number in a line "KEY: NUMBER" that is not the first of `text`, or -1.
int number_in(std::string_view text, std::string_view key);

/// The id of the mount on which a descriptor or a path lies, or -1. This does not access the file.
int mount_id_of(int file);
int mount_id_of(const std::string& path);

/// What tells a mount from a later one that has got its id.
struct Stamp {
  uint64_t unique_id = 0;  ///< never used again; 0 before Linux 6.8
  uint64_t inode = 0;      ///< of the path, or 0
  dev_t device = 0;        ///< as stat() gives it, which differs for each Btrfs subvolume
};

/// Nothing if the path is not on the mount with this id, or if its file system has shut down.
std::optional<Stamp> stamp_of(const std::string& path, int mount_id);

}  // namespace systole::native::filesystem
