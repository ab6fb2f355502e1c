#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agents/native/mirror/core/disk_label.h"

/// What the agent's program tells the commands about a disk, and where it keeps its knowledge.
namespace systole::mirror {

/// The answer to `mirror disk show MIRROR [PATH]`.
struct DiskFacts : DiskLabel {
  std::string path{};        ///< empty if the mirror's disk was asked for, and is not there
  std::string owner{};       ///< the mirror of this node that has the disk's file system
  std::string first_name{};  ///< see DiskRecord
  /// It is the disk that the agent uses, or has the contents of the last clean stop.
  bool is_proven = false;
  bool is_older = false;  ///< it lacks writes that this node has seen on its copy
};

std::string to_text(const DiskFacts& facts);
/// Nothing for another version.
std::optional<DiskFacts> parse_disk_facts(std::string_view text);

/// The file with the UUID of the mirror's file system. It is the same on both nodes, and lies
/// beside the resource file, so that a backup and `cluster add` copy it.
std::string uuid_path(std::string_view mirror);
std::string uuid_file_text(std::string_view uuid);
/// Empty for a damaged file or another version.
std::string parse_uuid_file(std::string_view text);

/// The file with the DiskRecord. It describes this machine, and must not be copied to another.
std::string disk_record_path(std::string_view mirror);

}  // namespace systole::mirror
