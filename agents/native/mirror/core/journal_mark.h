#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

/// Notices a disk that has been returned to a snapshot, from the count that its file system keeps:
/// ext4 numbers the transactions in its journal, and xfs the passes through its log. A count of our
/// own would need a place on the disk, which neither DRBD nor these file systems leave free.
namespace systole::mirror {

/// A point that the journal on a disk has reached.
struct JournalMark {
  std::string file_system{};               ///< a digest of its UUID
  std::optional<std::int64_t> sequence{};  ///< the transaction or the pass
  std::optional<std::int64_t> block{};     ///< where the journal has that number

  bool operator==(const JournalMark&) const = default;
};

/// One line. Parsing gives nothing for another version, or if a field is missing.
std::string to_text(const JournalMark& mark);
std::optional<JournalMark> parse_journal_mark(std::string_view text);

/// Returns exactly `size` bytes of a disk, or nothing. The size is at most 4 KiB.
using ReadBytes = std::function<std::optional<std::string>(std::uint64_t offset, std::size_t size)>;

/// The latest point that a binary search finds; the file system may be in use. Nothing if the disk
/// cannot be read, or has no ext4 or xfs with an internal journal.
std::optional<JournalMark> find_journal_end(const ReadBytes& read);

/// Whether the disk provably has the mark's file system in an earlier state.
bool is_before_mark(const ReadBytes& read, const JournalMark& mark);

}  // namespace systole::mirror
