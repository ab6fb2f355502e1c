#include "agents/native/mirror/core/journal_mark.h"

#include <algorithm>
#include <array>
#include <vector>

#include "lib/base/md5.h"
#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kMarkVersion = "systole-journal-mark-1";
constexpr auto kMarkFields = std::to_array<model::WordField<JournalMark>>({
    {.name = "file-system", .text = &JournalMark::file_system},
    {.name = "sequence", .number = &JournalMark::sequence},
    {.name = "block", .number = &JournalMark::block},
});

std::uint64_t big_at(std::string_view bytes, std::size_t at, std::size_t size = 4) {
  std::uint64_t value = 0;
  for (const char byte : bytes.substr(at, size))
    value = value << 8U | static_cast<unsigned char>(byte);
  return value;
}

std::uint64_t little_at(std::string_view bytes, std::size_t at, std::size_t size = 4) {
  const std::string_view field = bytes.substr(at, size);
  return big_at(std::string(field.rbegin(), field.rend()), 0, size);
}

/// How much later `one` is than `other`. The numbers have 32 bits, and wrap around.
std::int64_t lead_of(std::uint64_t one, std::uint64_t other) {
  return static_cast<std::int32_t>(static_cast<std::uint32_t>(one - other));
}

JournalMark mark_at(std::string file_system, std::uint64_t sequence, std::uint64_t block) {
  return {std::move(file_system), static_cast<std::uint32_t>(sequence),
          static_cast<std::int64_t>(block)};
}

/// The kernel's Documentation/filesystems/ext4 has the offsets.
class Ext4Journal {
 public:
  static std::optional<Ext4Journal> open(const ReadBytes& read) {
    constexpr std::uint64_t kHasJournal = 4;
    const std::string super = read(1024, 1024).value_or("");
    if (super.empty() || little_at(super, 0x38, 2) != 0xef53 || little_at(super, 0x18) > 2 ||
        (little_at(super, 0x5c) & kHasJournal) == 0) {
      return std::nullopt;
    }
    Ext4Journal journal(read);
    journal.file_system_ = base::md5_hex(super.substr(0x68, 16));
    journal.block_bytes_ = std::size_t{1024} << little_at(super, 0x18);
    // The superblock has a copy of the root of the journal's extent tree.
    const std::string root = super.substr(0x10c, 60);
    journal.add_extents(root);
    for (const std::string_view index : entries_of(root, 1)) {
      const std::uint64_t leaf = little_at(index, 8, 2) << 32U | little_at(index, 4);
      journal.add_extents(read(leaf * journal.block_bytes_, journal.block_bytes_).value_or(""));
    }
    const std::string head = journal.read_block(0).value_or("");
    if (head.empty() || !is_header(head)) return std::nullopt;
    journal.end_ = big_at(head, 16);
    journal.first_ = big_at(head, 20);
    journal.oldest_ = big_at(head, 24);
    journal.start_ = big_at(head, 28);
    const bool fits =
        journal.start_ == 0 || (journal.first_ <= journal.start_ && journal.start_ < journal.end_);
    return fits ? std::optional(journal) : std::nullopt;
  }

  /// The transactions from `oldest_` on lie in a ring that begins at `start_`. Older ones follow.
  JournalMark find_end() const {
    JournalMark mark = mark_at(file_system_, oldest_ - 1, 0);
    std::uint64_t low = 0;
    for (std::uint64_t high = start_ == 0 ? 0 : end_ - first_; low < high;) {
      const std::uint64_t middle = low + (high - low) / 2;
      if (const std::optional<Header> header = next_live_header(middle, high)) {
        mark = mark_at(file_system_, header->sequence, block_at(header->distance));
        low = header->distance + 1;
      } else {
        high = middle;
      }
    }
    return mark;
  }

  /// A block of the journal is reused only after the superblock has left its transaction behind.
  bool is_before(const JournalMark& mark) const {
    const auto sequence = static_cast<std::uint64_t>(mark.sequence.value_or(0));
    if (mark.file_system != file_system_ || lead_of(oldest_, sequence) > 0) return false;
    if (mark.block == 0) return true;
    const auto block = read_block(static_cast<std::uint64_t>(mark.block.value_or(0)));
    return block && !(is_header(*block) && big_at(*block, 8) == sequence);
  }

 private:
  struct Extent {
    std::uint64_t first = 0;  ///< in the journal
    std::uint64_t count = 0;
    std::uint64_t on_disk = 0;
  };
  struct Header {
    std::uint64_t distance = 0;  ///< in blocks from `start_`
    std::uint64_t sequence = 0;
  };

  explicit Ext4Journal(const ReadBytes& read) : read_(&read) {}

  /// The journal escapes a block of data that begins with this number.
  static bool is_header(std::string_view block) { return big_at(block, 0) == 0xc03b3998; }

  /// None unless the node of the extent tree has this depth.
  static std::vector<std::string_view> entries_of(std::string_view node, std::uint64_t depth) {
    constexpr std::size_t kEntryBytes = 12;
    std::vector<std::string_view> entries;
    if (node.empty() || little_at(node, 0, 2) != 0xf30a || little_at(node, 6, 2) != depth)
      return entries;
    for (std::size_t i = 1; i <= little_at(node, 2, 2) && i < node.size() / kEntryBytes; ++i)
      entries.push_back(node.substr(i * kEntryBytes, kEntryBytes));
    return entries;
  }

  void add_extents(std::string_view leaf) {
    for (const std::string_view each : entries_of(leaf, 0)) {
      extents_.push_back({little_at(each, 0), little_at(each, 4, 2),
                          little_at(each, 6, 2) << 32U | little_at(each, 8)});
    }
  }

  std::optional<std::string> read_block(std::uint64_t block) const {
    for (const Extent& extent : extents_) {
      if (block < extent.first || block - extent.first >= extent.count) continue;
      return (*read_)((extent.on_disk + block - extent.first) * block_bytes_, block_bytes_);
    }
    return std::nullopt;
  }

  std::uint64_t block_at(std::uint64_t distance) const {
    return first_ + (start_ - first_ + distance) % (end_ - first_);
  }

  /// The first header between two distances, unless it is left over from an earlier pass.
  std::optional<Header> next_live_header(std::uint64_t from, std::uint64_t to) const {
    constexpr std::uint64_t kMostBlocksPerHeader = 512;
    // A new journal is filled with zeros.
    constexpr int kMostEmptyBlocks = 16;
    int empty_blocks = 0;
    for (std::uint64_t at = from; at < std::min(to, from + kMostBlocksPerHeader); ++at) {
      const std::optional<std::string> block = read_block(block_at(at));
      if (block && is_header(*block)) {
        const std::int64_t lead = lead_of(big_at(*block, 8), oldest_);
        if (lead < 0 || static_cast<std::uint64_t>(lead) > at) break;
        return Header{at, big_at(*block, 8)};
      }
      const bool is_empty = block && block->find_first_not_of('\0') == std::string::npos;
      empty_blocks = is_empty ? empty_blocks + 1 : 0;
      if (!block || empty_blocks == kMostEmptyBlocks) break;
    }
    return std::nullopt;
  }

  const ReadBytes* read_;
  std::string file_system_;
  std::size_t block_bytes_ = 0;
  std::vector<Extent> extents_;
  std::uint64_t first_ = 0;  ///< the ring has the blocks from `first_` to before `end_`
  std::uint64_t end_ = 0;
  std::uint64_t oldest_ = 0;  ///< the first transaction that a recovery would replay
  std::uint64_t start_ = 0;   ///< its block; 0 if the journal is empty
};

/// The offsets are those of the kernel's struct xfs_dsb and struct xlog_rec_header.
class XfsLog {
 public:
  static std::optional<XfsLog> open(const ReadBytes& read) {
    const std::string super = read(0, kSectorBytes).value_or("");
    if (!super.starts_with("XFSB")) return std::nullopt;
    const std::uint64_t start = big_at(super, 48, 8);
    const std::uint64_t group_bits = big_at(super, 124, 1);
    if (start == 0 || group_bits > 32) return std::nullopt;
    const std::uint64_t group = start >> group_bits;
    XfsLog log(read);
    log.file_system_ = base::md5_hex(super.substr(32, 16));
    log.offset_ = (group * big_at(super, 84) + start - (group << group_bits)) * big_at(super, 4);
    log.sectors_ = big_at(super, 96) * big_at(super, 4) / kSectorBytes;
    return log;
  }

  /// The present pass has reached from the first sector to some later one.
  std::optional<JournalMark> find_end() const {
    const std::optional<std::uint64_t> pass = pass_of(0);
    if (!pass) return std::nullopt;
    std::uint64_t low = 0;
    for (std::uint64_t high = sectors_; low + 1 < high;) {
      const std::uint64_t middle = low + (high - low) / 2;
      (pass_of(middle) == pass ? low : high) = middle;
    }
    return mark_at(file_system_, *pass, low);
  }

  bool is_before(const JournalMark& mark) const {
    if (mark.file_system != file_system_) return false;
    const auto pass = pass_of(static_cast<std::uint64_t>(mark.block.value_or(0)));
    return pass && lead_of(*pass, static_cast<std::uint64_t>(mark.sequence.value_or(0))) < 0;
  }

 private:
  static constexpr std::size_t kSectorBytes = 512;

  explicit XfsLog(const ReadBytes& read) : read_(&read) {}

  std::optional<std::uint64_t> pass_of(std::uint64_t sector) const {
    const std::optional<std::string> bytes = (*read_)(offset_ + sector * kSectorBytes, 8);
    if (!bytes) return std::nullopt;
    return big_at(*bytes, big_at(*bytes, 0) == 0xfeedbabe ? 4 : 0);
  }

  const ReadBytes* read_;
  std::string file_system_;
  std::uint64_t offset_ = 0;
  std::uint64_t sectors_ = 0;
};

}  // namespace

std::string to_text(const JournalMark& mark) {
  return model::write_words<JournalMark>(kMarkVersion, kMarkFields, mark);
}

std::optional<JournalMark> parse_journal_mark(std::string_view text) {
  auto mark = model::read_words<JournalMark>(kMarkVersion, kMarkFields, text);
  if (!mark || mark->file_system.empty() || !mark->sequence || !mark->block) return std::nullopt;
  return mark;
}

std::optional<JournalMark> find_journal_end(const ReadBytes& read) {
  if (const auto log = XfsLog::open(read)) return log->find_end();
  const auto journal = Ext4Journal::open(read);
  return journal ? std::optional(journal->find_end()) : std::nullopt;
}

bool is_before_mark(const ReadBytes& read, const JournalMark& mark) {
  if (const auto log = XfsLog::open(read)) return log->is_before(mark);
  const auto journal = Ext4Journal::open(read);
  return journal && journal->is_before(mark);
}

}  // namespace systole::mirror
