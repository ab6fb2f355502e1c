#include "agents/native/mirror/core/disk_choice.h"

#include <gtest/gtest.h>

#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// The copy was on "vda", a disk without a serial number, when the power failed.
class ChoiceOfDisk : public testing::Test {
 protected:
  static BlockDevice own(const std::string& name, const std::string& serial = "",
                         const std::string& kind = "disk") {
    return {.name = name,
            .path = name,
            .kind = kind,
            .serial = serial,
            .place = name,
            .label = {.file_system = "ours", .has_metadata = true, .copy = "1", .digest = "last"}};
  }
  static BlockDevice stale(BlockDevice device) {
    device.label.digest = "earlier";
    return device;
  }
  static BlockDevice foreign(const std::string& name) {
    BlockDevice device = own(name);
    device.label = {.file_system = "theirs", .has_metadata = true, .copy = "2"};
    return device;
  }
  void was_on(const BlockDevice& device, bool has_twin = false) {
    known_.record = {device.label.copy, device.kind, device.serial, device.place, has_twin};
    known_.named = device.name;
  }
  void SetUp() override { was_on(own("vda")); }

  /// The name, or "?" and the uncertain ones.
  std::string among(const std::vector<BlockDevice>& devices) const {
    const DiskChoice choice = choose_disk(known_, devices);
    return choice.device ? choice.device->name : "?" + base::join(choice.uncertain, ",");
  }

  DiskKnowledge known_{.file_system = "ours"};
};

TEST_F(ChoiceOfDisk, FollowsASwap_AndNeverTakesAForeignDisk) {
  EXPECT_EQ(among({foreign("vda"), own("vdb")}), "vdb");
  EXPECT_EQ(among({foreign("vda")}), "?");
  EXPECT_TRUE(is_foreign_label(known_, foreign("vda").label));
}

TEST_F(ChoiceOfDisk, KeepsTheUsualDisk_EvenIfACloneHasItsName) {
  known_.named = "clone";
  EXPECT_EQ(among({own("clone"), own("vda")}), "vda");
  EXPECT_EQ(among({own("clone"), own("vdc")}), "?clone,vdc");
  was_on(own("sdb", "A"));
  EXPECT_EQ(among({own("sdb", "B"), own("sdc", "A")}), "sdc");
}

TEST_F(ChoiceOfDisk, TakesNoClone_WhenTheDiskHasFailed) {
  known_.has_run_since_boot = true;
  EXPECT_EQ(among({own("clone")}), "?clone");
  known_.has_run_since_boot = false;
  was_on(own("vda"), true);
  EXPECT_EQ(among({own("clone")}), "?clone");
}

TEST_F(ChoiceOfDisk, TheSealExposesAnOlderClone) {
  known_.seal = "last";
  EXPECT_EQ(among({stale(own("vda")), own("vdb")}), "vdb");
  EXPECT_EQ(among({stale(own("vdb"))}), "?vdb");
  was_on(own("vda", "A"));
  EXPECT_EQ(among({stale(own("vdb", "A"))}), "?vdb");
  EXPECT_EQ(among({own("vdb", "A")}), "vdb");
}

TEST_F(ChoiceOfDisk, AcceptsAnotherSerialNumber_OnlyWithTheSeal) {
  was_on(own("sdb", "A"));
  EXPECT_EQ(among({own("sdb", "B")}), "?sdb");
  known_.seal = "last";
  EXPECT_EQ(among({own("sdb", "B")}), "sdb");
  EXPECT_EQ(among({stale(own("sdb", "B"))}), "?sdb");
}

TEST_F(ChoiceOfDisk, AVolumeIsNeverReplacedByItsSnapshotOrPath) {
  was_on(own("dm-0", "A", "dm"));
  known_.seal = "last";
  EXPECT_EQ(among({own("dm-0", "B", "dm"), own("sdb", "A"), own("dm-1", "A", "dm")}), "dm-1");
  EXPECT_EQ(among({own("dm-0", "B", "dm")}), "?dm-0");
  EXPECT_EQ(among({own("sdb", "A")}), "?sdb");
}

TEST_F(ChoiceOfDisk, SkipsADiskThatMultipathHolds) {
  BlockDevice path = own("vda");
  path.is_free = false;
  EXPECT_EQ(among({path, own("dm-0", "A", "dm")}), "?dm-0");
}

TEST_F(ChoiceOfDisk, TakesNoReplacedCopy) {
  BlockDevice next = own("vda");
  for (const std::string_view copy : {std::string_view("3"), kNoCopy}) {
    next.label.copy = copy;
    was_on(next);
    EXPECT_EQ(among({own("vda")}), "?vda");
  }
}

TEST_F(ChoiceOfDisk, KnowsAGrownDisk_AndOneWithoutDataYet) {
  BlockDevice device = own("vda");
  device.label = {.file_system = "ours"};
  EXPECT_EQ(among({device}), "vda");
  device.label = {.has_metadata = true, .copy = "1", .is_half_copied = true};
  EXPECT_EQ(among({device}), "vda");
}

TEST_F(ChoiceOfDisk, ARestoredNodeGoesByTheFileSystem) {
  known_.record.reset();
  EXPECT_EQ(among({foreign("vda"), own("vdb")}), "vdb");
  EXPECT_EQ(among({foreign("vda"), own("dm-0", "A", "dm")}), "?dm-0");
  EXPECT_EQ(among({own("vda"), own("vdb")}), "?vda,vdb");
  known_.is_name_lasting = true;
  EXPECT_EQ(among({own("vda"), own("vdb")}), "vda");
  EXPECT_EQ(among({own("vdb")}), "?vdb");
}

TEST_F(ChoiceOfDisk, AnUpgradedNodeTrustsTheName_UnlessAnotherMirrorHasTheDisk) {
  known_ = {.named = "vda", .other_file_systems = {"theirs"}};
  EXPECT_EQ(among({own("clone"), own("vda")}), "vda");
  EXPECT_EQ(among({foreign("vda"), own("vdb")}), "?");
}

TEST(DiskLabel, HasNoIds_ForABlankOrShortDisk) {
  for (const char byte : {'\0', '\xff'}) {
    const DiskLabel label =
        parse_label(std::string(kLabelBlockBytes, byte), std::string(kLabelTailBytes, byte));
    EXPECT_EQ(label.file_system + label.copy, "");
    EXPECT_FALSE(label.has_metadata);
  }
  EXPECT_EQ(parse_label("XFSB", "").digest, "");
}

TEST(DiskLabel, HasTheNamesInTheSuperblock_AsSingleWords) {
  const std::string tail(kLabelTailBytes, '\0');
  std::string ext4(kLabelBlockBytes, '\0');
  ext4.replace(1024 + 56, 2, "\x53\xef").replace(1024 + 120, 24, "sixteen-letters./srv/a b");
  EXPECT_EQ(parse_label(ext4, tail).volume_name, "sixteen-letters.");
  EXPECT_EQ(parse_label(ext4, tail).last_directory, "/srv/a?b");
  std::string xfs(kLabelBlockBytes, '\0');
  xfs.replace(0, 4, "XFSB").replace(108, 6, "sy1:db");
  EXPECT_EQ(parse_label(xfs, tail).volume_name, "sy1:db");
}

}  // namespace
}  // namespace systole::mirror
