#pragma once

#include <set>
#include <string>
#include <vector>

#include "agents/native/mirror/core/disk_label.h"

/// Which block device holds this node's copy. doc/internals/mirror.md has the reasons.
namespace systole::mirror {

/// The kind of a disk or a partition, as opposed to a device that the kernel builds on others.
inline constexpr std::string_view kPlainKind = "disk";
/// The DiskRecord::copy of a node that has given up its copy, and has no new one yet.
inline constexpr std::string_view kNoCopy = "none";

struct BlockDevice {
  std::string name{};  ///< the kernel's, such as "dm-3"
  std::string path{};  ///< such as "/dev/mapper/vg-data"
  std::string kind{kPlainKind};
  std::string serial{};  ///< stands for its serial number, WWID or volume UUID; may be empty
  std::string place{};   ///< stands for the slot that it is plugged into
  std::int64_t sector_bytes = 512;
  bool is_free = true;  ///< it is writable, and no device or partition is built on it
  DiskLabel label{};    ///< empty if it has not been read
};

/// The device that the copy used last.
struct DiskRecord {
  std::string copy{};
  std::string kind{};
  std::string serial{};
  std::string place{};
  bool has_twin = false;     ///< another device had the same label
  std::string first_name{};  ///< the name that the administrator gave; it decides nothing

  bool operator==(const DiskRecord&) const = default;
};

/// All parts may be absent.
struct DiskKnowledge {
  std::string file_system{};
  std::optional<DiskRecord> record{};
  std::string seal{};  ///< the label's digest at a clean stop, if the copy has not run since
  bool has_run_since_boot = false;
  std::string named{};           ///< the device to which the name in the resource file leads
  bool is_name_lasting = false;  ///< that name is a link such as those in /dev/disk/by-id
  std::set<std::string> other_file_systems{};  ///< of the node's other mirrors
};

/// Whether the label is that of this node's copy, or of a snapshot of it.
bool is_own_label(const DiskKnowledge& known, const DiskLabel& label);

/// Whether the label proves that the disk has other data than the mirror.
bool is_foreign_label(const DiskKnowledge& known, const DiskLabel& label);

struct DiskChoice {
  std::optional<BlockDevice> device{};
  /// Without a device: the paths of those with the mirror's data, from which a person may choose.
  std::vector<std::string> uncertain{};
  bool has_twin = false;
};

DiskChoice choose_disk(const DiskKnowledge& known, const std::vector<BlockDevice>& devices);

}  // namespace systole::mirror
