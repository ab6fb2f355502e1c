#include "agents/native/mirror/core/journal_mark.h"

#include <gtest/gtest.h>

#include "agents/native/mirror/core/sealed_contents.h"

namespace systole::mirror {
namespace {

/// The lab tests read the journals of real file systems.
struct Image {
  void put_big(std::size_t at, std::uint64_t value, std::size_t size = 4) {
    for (std::size_t i = 0; i < size; ++i)
      bytes[at + size - 1 - i] = static_cast<char>(value >> (8 * i));
  }
  void put_little(std::size_t at, std::uint64_t value, std::size_t size = 4) {
    for (std::size_t i = 0; i < size; ++i) bytes[at + i] = static_cast<char>(value >> (8 * i));
  }
  ReadBytes reader() const {
    return [this](std::uint64_t offset, std::size_t size) {
      return offset + size <= bytes.size() ? std::optional(bytes.substr(offset, size))
                                           : std::nullopt;
    };
  }
  JournalMark end() const { return find_journal_end(reader()).value_or(JournalMark()); }
  bool is_before(const JournalMark& mark) const { return is_before_mark(reader(), mark); }
  SealedContents contents() const {
    return read_contents(reader(), bytes.size()).value_or(SealedContents());
  }

  std::string bytes = std::string(128 << 10, '\0');
};

/// Blocks of 1 KiB, with a journal of 101 from block 10 on. A transaction has five.
struct Ext4Image : Image {
  static constexpr std::size_t kJournal = 10 << 10;
  static constexpr std::uint32_t kMagic = 0xc03b3998;

  explicit Ext4Image(std::uint32_t first) : next(first) {
    put_little(1024 + 0x38, 0xef53, 2);
    put_little(1024 + 0x5c, 4);
    put_little(1024 + 0x10c, 0x1f30a);
    put_little(1024 + 0x10c + 16, 101, 2);
    put_little(1024 + 0x10c + 20, 10);
    put_big(kJournal, kMagic);
    put_big(kJournal + 16, 101);
    put_big(kJournal + 20, 1);
    checkpoint(head);
  }
  void checkpoint(std::size_t start) {
    put_big(kJournal + 24, next);
    put_big(kJournal + 28, start);
  }
  void commit() {
    if (next % 16 == 0) checkpoint(head);
    for (int i = 0; i < 5; ++i, head = head % 100 + 1) {
      put_big(kJournal + (head << 10U), i % 4 == 0 ? kMagic : 1);
      put_big(kJournal + (head << 10U) + 8, next);
    }
    ++next;
  }

  std::uint32_t next;
  std::size_t head = 1;
};

/// A log of 64 sectors, in the second allocation group.
struct XfsImage : Image {
  XfsImage() {
    bytes.replace(0, 4, "XFSB");
    put_big(32, 7);
    put_big(4, 4096);
    put_big(48, 8 + 2, 8);
    put_big(84, 6);
    put_big(96, 8);
    put_big(124, 3, 1);
  }
  void commit() {
    for (int i = 0; i < 3; ++i, ++written) {
      const std::size_t at = std::size_t{6 + 2} * 4096 + written % 64 * 512;
      if (i == 0) put_big(at, 0xfeedbabe);
      put_big(at + (i == 0 ? 4 : 0), written / 64 + 1);
    }
  }

  std::size_t written = 0;
};

template <typename Disk>
void expect_each_state_is_ordered(Disk disk) {
  std::vector<Disk> snapshots;
  for (int i = 0; i < 50; ++i) {
    disk.commit();
    snapshots.push_back(disk);
  }
  for (std::size_t marked = 0; marked < snapshots.size(); ++marked) {
    const auto mark = parse_journal_mark(to_text(snapshots[marked].end()));
    ASSERT_TRUE(mark);
    for (std::size_t i = 0; i < snapshots.size(); ++i)
      EXPECT_EQ(snapshots[i].is_before(mark.value_or(JournalMark())), i < marked)
          << i << " " << marked;
  }
}

TEST(JournalMark, TellsEveryEarlierStateOfExt4_AlsoWhenItsNumbersWrap) {
  expect_each_state_is_ordered(Ext4Image(16));
  expect_each_state_is_ordered(Ext4Image(0xfffffff0));
}

TEST(JournalMark, TellsEveryEarlierStateOfXfs) {
  expect_each_state_is_ordered(XfsImage());
}

TEST(JournalMark, OutlastsAnUnmount) {
  Ext4Image disk(16);
  disk.commit();
  const Ext4Image early = disk;
  disk.commit();
  const JournalMark mounted = disk.end();
  disk.checkpoint(0);
  EXPECT_FALSE(disk.is_before(mounted) || disk.is_before(disk.end()));
  EXPECT_TRUE(early.is_before(disk.end()));
}

TEST(JournalMark, SaysNothingAboutAnotherFileSystem_OrAnUnreadableOne) {
  Ext4Image other(16);
  const JournalMark mark = Ext4Image(160).end();
  EXPECT_TRUE(other.is_before(mark));
  other.put_big(1024 + 0x68, 1);
  EXPECT_FALSE(other.is_before(mark) || XfsImage().is_before(mark) || Image().is_before(mark));
  other.bytes.resize(4096);
  EXPECT_FALSE(find_journal_end(other.reader()));
  EXPECT_FALSE(parse_journal_mark("systole-journal-mark-1 file-system=a sequence=1"));
}

template <typename Disk>
void expect_only_writes_without_drbd_are_noticed(Disk disk) {
  disk.bytes.resize(256 << 10);
  disk.commit();
  const SealedContents sealed =
      parse_sealed_contents(to_text(disk.contents())).value_or(SealedContents());
  EXPECT_FALSE(is_written_outside(sealed, disk.contents()));
  Disk tuned = disk;
  tuned.put_little(1024 + 0x34, 1);
  EXPECT_TRUE(is_written_outside(sealed, tuned.contents()));
  disk.commit();
  EXPECT_TRUE(is_written_outside(sealed, disk.contents()));
  disk.put_big(disk.bytes.size() - 8192, 1);  // DRBD's activity log
  EXPECT_FALSE(is_written_outside(sealed, disk.contents()));
}

TEST(SealedContents, TellWritesWithoutDrbd_FromThoseThroughIt) {
  expect_only_writes_without_drbd_are_noticed(Ext4Image(16));
  expect_only_writes_without_drbd_are_noticed(XfsImage());
}

TEST(SealedContents, AreUnknownForAnUnreadableDisk_OrAnotherFormat) {
  const Image disk;
  EXPECT_FALSE(read_contents(disk.reader(), 0));
  EXPECT_FALSE(read_contents(disk.reader(), 2 * disk.bytes.size()));
  EXPECT_FALSE(parse_sealed_contents("systole-sealed-contents-2 seal=a"));
}

}  // namespace
}  // namespace systole::mirror
