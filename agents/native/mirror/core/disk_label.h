#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole::mirror {

/// The first block of a disk has the superblock of ext4 or xfs.
inline constexpr std::size_t kLabelBlockBytes = 4096;
/// The last whole blocks have DRBD's activity log, and then its superblock.
inline constexpr std::size_t kLabelTailBytes = 9 * kLabelBlockBytes;

/// What the contents of a disk say about it. A snapshot has the same ids as its origin.
struct DiskLabel {
  std::string file_system{};  ///< its UUID, which both copies share; empty if there is none
  /// The file system's own label. In this and the next field, "?" stands for white space.
  std::string volume_name{};
  /// Where ext4 was last mounted. It can be a path in a container.
  std::string last_directory{};
  /// The largest sectors on which that file system works, in bytes.
  std::optional<std::int64_t> largest_sector{};

  /// Also false if the disk has grown, until DRBD has moved its metadata to the new end.
  bool has_metadata = false;
  /// The size of the DRBD device when the disk was last attached. Nothing for new metadata.
  std::optional<std::int64_t> mirror_bytes{};
  std::string copy{};           ///< DRBD's device UUID, which differs between the copies
  bool is_unused = false;       ///< the metadata are new, and no data have been copied
  bool is_half_copied = false;  ///< so `file_system` may be left over from an earlier use
  bool is_outdated = false;     ///< the other copy has gone on without it
  bool has_own_writes = false;  ///< it has gone on without the other copy

  /// Of both superblocks and the activity log, which change when the copy is used.
  std::string digest{};
};

/// `head` and `tail` have the sizes above; otherwise the label is empty. libblkid is of no use
/// here: it reads through the page cache, which misses DRBD's writes, and it omits DRBD's flags.
DiskLabel parse_label(std::string_view head, std::string_view tail);

}  // namespace systole::mirror
