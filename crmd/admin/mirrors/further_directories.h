#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/mirrors/directory.h"
#include "crmd/admin/mirrors/request.h"

/// A mirror's file system is mounted on its first directory. Each further directory is a bind mount
/// of a folder in FIRST/systole_directories. An empty tmpfs then covers that folder, so that
/// `chown -R` or `rsync --delete` in the first directory cannot reach the data of the others.
namespace systole::crmd::mirrors {

inline constexpr std::string_view kCoverDevice = "systole-cover";

/// `root` is where the file system is mounted. The names are stored on the disks.
std::string covered_folder(const std::string& root);
std::string folder_for(const std::string& root, const std::string& directory);

/// For a mirror that is taken back: kUnsafe unless it holds exactly the requested directories. It
/// mounts the device for a moment, so the mirror must be connected and unpromoted.
base::Result<void> require_requested_directories(machines::Machine& node,
                                                 const MirrorRequest& request,
                                                 const std::string& device);

/// A directory that joins a mirror which is in use. The original does not change before the commit,
/// so a command that is interrupted can start from the beginning.
struct DirectoryAddition {
  std::string mirror;
  std::string device;
  std::string first;  ///< the mirror's first directory
  std::string directory;
  machines::Machine* serving = nullptr;
  machines::Machine* standby = nullptr;
  Directory data{};           ///< on the serving node
  bool is_on_mirror = false;  ///< an earlier service or command has left it there
  std::vector<std::string> objections{};
};

/// Examines those of the request's directories that are `added`, and changes nothing. Errors: kBusy
/// unless a node has mounted the mirror.
base::Result<std::vector<DirectoryAddition>> survey_additions(
    machines::RunningCluster& cluster, const MirrorRequest& request, const std::string& device,
    const std::vector<std::string>& added);

std::vector<std::string> announce_addition(const DirectoryAddition& addition);

/// For the time before the commit, when the service's programs are stopped.
machines::Steps copying_steps(const DirectoryAddition& addition);

/// For the time after the commit. They move the data that the new mount hides to
/// DIRECTORY.before-mirror.
machines::Steps clearing_steps(const DirectoryAddition& addition);

}  // namespace systole::crmd::mirrors
