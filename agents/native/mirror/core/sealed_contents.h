#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agents/native/mirror/core/journal_mark.h"

/// Notices a disk that was written while DRBD did not have it. Even a read-only mount of the disk
/// itself does that, because it replays the journal. No resync would undo such writes.
namespace systole::mirror {

/// Digests of a disk that DRBD has released.
struct SealedContents {
  std::string seal{};         ///< the DiskKnowledge::seal with which it is valid
  std::string metadata{};     ///< of DRBD's superblock and activity log
  std::string file_system{};  ///< of the first block, and of the end of the journal

  bool operator==(const SealedContents&) const = default;
};

/// One line. Parsing gives nothing for another version.
std::string to_text(const SealedContents& contents);
std::optional<SealedContents> parse_sealed_contents(std::string_view text);

/// Without the seal. Nothing if the disk cannot be read.
std::optional<SealedContents> read_contents(const ReadBytes& read, std::uint64_t disk_bytes);

/// Whether the file system has changed although DRBD's metadata show no use of the disk.
bool is_written_outside(const SealedContents& sealed, const SealedContents& present);

}  // namespace systole::mirror
