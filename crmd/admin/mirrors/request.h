#pragma once

#include <string>
#include <vector>

#include "lib/base/result.h"

/// The value of --mirror.
namespace systole::crmd::mirrors {

struct MirrorRequest {
  std::string name;
  std::string disks;  ///< DISK, or NODE=DISK,NODE=DISK
  std::string directory;
  std::string type{};                ///< empty: that of an existing mirror, or ext4
  std::string from{};                ///< the node that has the data; may be empty
  std::vector<std::string> nodes{};  ///< may be empty in a cluster of two
  /// The resource files of the other mirrors that the same command makes, whose devices and ports
  /// are taken.
  std::string planned_files{};
  std::vector<std::string> further{};  ///< directories; see further_directories.h
  std::string running_on{};            ///< the node that runs the application; may be empty
  std::vector<std::string> service_addresses{};  ///< of the whole cluster; see choose_link()

  std::vector<std::string> directories() const;

  bool names_each_disk() const { return !disks.starts_with('/'); }
  /// Empty if the disks are those of other nodes.
  std::string disk_on(std::string_view node) const;
};

/// Reads DISKS,DIRECTORY[,TYPE]. Errors: kUsage.
base::Result<MirrorRequest> parse_mirror(const std::string& name, const std::string& text);

/// Reads all values of --mirror: one like that, and any number of further directories.
base::Result<MirrorRequest> parse_mirror_words(const std::string& name,
                                               const std::vector<std::string>& words);

/// MirrorRequest::disks for the text of a resource file; empty unless it has both nodes.
std::string disks_in(std::string_view text, const std::vector<std::string>& nodes);

/// The label of a mirror's file system begins with this. Releases 0.4 and 0.5 set none.
inline constexpr std::string_view kVolumeNamePrefix = "sy1:";
/// The whole label. It is stored on the disks, so it must never change for a given name.
std::string volume_name_for(const std::string& mirror);

/// The command that makes the mirror's file system; empty for an unknown type.
std::vector<std::string> mkfs_command(const MirrorRequest& request, const std::string& uuid);

}  // namespace systole::crmd::mirrors
