#pragma once

#include <string>
#include <string_view>
#include <vector>

/// Locks the mount points of mirrors with the immutable flag. Otherwise a restore or a cron job
/// could write there while nothing is mounted, and the next mount would hide those files.
namespace systole::native::filesystem {

inline constexpr std::string_view kAgentPath = "/usr/lib/ocf/resource.d/systole/filesystem";
/// Has a file for each locked mount point.
inline constexpr std::string_view kMountPointFolder = "/var/lib/systole/mount-points";

/// Does nothing unless `device` is a DRBD device or a further directory of a mirror, and nothing is
/// mounted on `directory`. A directory that has files stays as it is, unless it has been locked
/// before. A failure is only logged, because it must not fail an action.
void lock_mount_point(const std::string& device, const std::string& directory);

/// The main() of `filesystem mount-point WORDS...`. Commands of other releases and dpkg call it, so
/// the words must keep their meaning.
///
///     lock DEVICE DIRECTORY       lock_mount_point()
///     release [DIRECTORY|DEVICE]...   unlocks these for good, or else all
///     open PID                    unlocks all until `close PID`, or the end of that process
///     close PID                   locks them again, with what has been written meanwhile
int run_mount_point_command(const std::vector<std::string>& words);

}  // namespace systole::native::filesystem
