#pragma once

#include <sys/types.h>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include "agents/native/common/call.h"
#include "agents/native/filesystem/config.h"
#include "agents/native/filesystem/mounts.h"
#include "agents/native/filesystem/proc.h"

namespace systole::native::filesystem {

/// The content of a resource's state file: its mount, as the agent last saw it.
struct Record {
  std::string parameters;  ///< "DEVICE DIRECTORY"
  Mount mount;             ///< only id, number, type, root, source and subvolume are stored
  Stamp stamp;
  dev_t disk = 0;           ///< the block device of a Kind::kDisk, or 0
  uint64_t sequence = 0;    ///< see disk_sequence()
  uint64_t superblock = 0;  ///< see superblock_serial()
  /// The mounts of the same Btrfs that were there before: the subvolume for each mount id.
  std::map<int, uint64_t> earlier;
};

/// Version 2 has a line "KEY VALUE" for each field, with the escapes of the mount table.
std::string format_record(const Record& record);
/// Also reads version 1. Nothing if the text is damaged or of another version.
std::optional<Record> parse_record(std::string_view text);

/// The value for Record::parameters.
std::string parameters_of(const Call& call, const Config& config);

/// Nothing if there is no record for the present parameters.
std::optional<Record> read_record(const Call& call, const Config& config);
/// Does not touch a file that has this content. A failure is logged and tolerated.
void write_record(const Call& call, const Record& record);
base::Result<void> remove_record(const Call& call);

/// The ids of the mounts in `table` that other resources of this agent have made of a disk.
std::set<int> mounts_of_other_resources(const Call& call, const Mounts& table);

/// The ids of the mounts of Record::earlier that are still in `table`.
std::set<int> earlier_mounts(const Record& record, const Mounts& table);

}  // namespace systole::native::filesystem
