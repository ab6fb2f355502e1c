#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agents/native/mirror/control/disk_facts.h"
#include "crmd/admin/machines/machine.h"

/// Looks at the disks that are to hold a mirror. Nothing here writes to a disk.
namespace systole::crmd::mirrors {

struct Signature {
  std::string type;  ///< "ext4", "gpt" or "drbd"
  std::string uuid;
};

struct Disk {
  std::string title;  ///< "/dev/sdb on node1"
  std::string path;
  std::string kernel_name{};
  std::uint64_t size = 0;
  std::int64_t sector_bytes = 0;
  std::string obstacle{};  ///< such as "is mounted on /srv"; empty if it is free
  bool is_held_by_drbd = false;
  std::vector<Signature> signatures{};
  mirror::DiskFacts facts{};

  /// The size of the DRBD device that this copy has had, or else the most that the disk can hold.
  std::uint64_t mirror_size() const;
  bool is_complete_copy() const;
  /// Also true for a copy that has not received any data yet.
  bool is_copy_of(const std::string& file_system) const;
};

/// Errors: kNoSuchFile if the node has no such block device.
base::Result<Disk> inspect_disk(machines::Machine& node, const std::string& mirror,
                                const std::string& path);

/// The disk that the node's agent has found for the mirror. If there is none, it is the one that
/// `text`, the resource file, names, and is not proven.
base::Result<Disk> inspect_own_disk(machines::Machine& node, const std::string& mirror,
                                    std::string_view text);

/// kUnsupported if the file system of `copy` does not work on the sectors of `disk`.
base::Result<void> require_sectors(const Disk& disk, const Disk& copy);

/// kUnsafe, with the disk's name, if it is in use or has any signature.
base::Result<void> require_blank(const Disk& disk);

/// The same, but it accepts DRBD's metadata and the file system with this UUID.
base::Result<void> require_blank_or_own(Disk disk, const std::string& uuid);

/// kNoSpace, with the disk's name, unless it holds this many bytes beside DRBD's metadata.
base::Result<void> require_room(const Disk& disk, std::uint64_t bytes);

/// "512 MiB"
std::string size_text(std::uint64_t bytes);

}  // namespace systole::crmd::mirrors
