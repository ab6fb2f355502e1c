#include "agents/native/filesystem/record.h"

#include <gtest/gtest.h>

namespace systole::native::filesystem {
namespace {

TEST(FilesystemRecord, SurvivesWriting_NamesHaveSeparators) {
  Record record;
  record.parameters = "/a b /c\nid 9";
  record.mount = {.id = 7,
                  .number = 45,
                  .root = "/x\\040 y",
                  .target = "",
                  .source = "",
                  .type = "btrfs",
                  .subvolume = 256};
  record.stamp = {.unique_id = 1ULL << 40, .inode = 2, .device = 46};
  record.disk = 1792;
  record.sequence = 12;
  record.superblock = 9000;
  record.earlier = {{3, 5}, {4, 257}};
  const Record read = parse_record(format_record(record)).value_or(Record{});
  EXPECT_EQ(read.parameters, record.parameters);
  EXPECT_EQ(read.mount.id, 7);
  EXPECT_EQ(read.superblock, 9000U);
  EXPECT_EQ(read.earlier, record.earlier);
  EXPECT_EQ(read.mount.root, record.mount.root);
  EXPECT_EQ(format_record(read), format_record(record));
}

TEST(FilesystemRecord, IsRead_Version1) {
  const Record disk =
      parse_record(
          "systole-filesystem 1\nLABEL=a /my data\n31 2049 ext4 / /dev/sda1\n2049 /dev/sda1\n")
          .value_or(Record{});
  EXPECT_EQ(disk.parameters, "LABEL=a /my data");
  EXPECT_EQ(disk.mount.id, 31);
  EXPECT_EQ(disk.mount.source, "/dev/sda1");
  EXPECT_EQ(disk.disk, 2049U);
  const Record bind =
      parse_record("systole-filesystem 1\n/a b /c\n31 45 tmpfs /a b none\n-\n").value_or(Record{});
  EXPECT_EQ(bind.mount.root, "/a b");
  EXPECT_EQ(bind.disk, 0U);
}

TEST(FilesystemRecord, IsIgnored_DamagedOrNewer) {
  for (const char* text :
       {"", "\n", "systole-filesystem 1\n", "systole-filesystem 1\na\nb\nc\n",
        "systole-filesystem 2\nnumber\n", "systole-filesystem 3\nnumber 4\ntype a\n"}) {
    EXPECT_FALSE(parse_record(text)) << text;
  }
}

}  // namespace
}  // namespace systole::native::filesystem
