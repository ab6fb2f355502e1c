#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/lone_copy.h"
#include "crmd/admin/mirrors/request.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string old_file(std::string_view handler, std::string_view line_end = "\n") {
  return base::join(
      {"resource db {", "    net {", "        protocol C; # always", "        verify-alg crc32c;",
       "    }", "    disk { fencing resource-and-stonith; }", "    handlers {",
       std::string(handler), "        unfence-peer \"/usr/lib/drbd/crm-unfence-peer.sh\";", "    }",
       "}"},
      line_end);
}

TEST(MirrorConversion, ReplacesTheHandlers_AndKeepsTheUsersSettings) {
  for (const std::string_view line_end : {"\n", "\r\n"}) {
    const std::string text = for_native_agent(
        old_file("\tfence-peer \"/usr/lib/drbd/crm-fence-peer.sh -t 200\";", line_end));
    EXPECT_TRUE(check_for_native_agent("db", text));
    EXPECT_THAT(text, AllOf(HasSubstr("crc32c"), HasSubstr("# always"), HasSubstr("after-sb-1pri"),
                            Not(HasSubstr("sha256")), Not(HasSubstr("crm-"))));
    EXPECT_EQ(for_native_agent(text), text);
  }
}

TEST(MirrorConversion, RefusesAHandlerOfTheUser) {
  EXPECT_FALSE(check_for_native_agent("db", for_native_agent(old_file("fence-peer /root/mine;"))));
}

TEST(MirrorConversion, LeavesANewFileAlone) {
  const std::string text = resource_text({.name = "db"});
  EXPECT_TRUE(check_for_native_agent("db", text));
  EXPECT_EQ(for_native_agent(text), text);
}

TEST(MirrorConversion, ChangesTheAgent_AndRemovesWhatOnlyTheOldOneNeeds) {
  const auto document = xml::Document::parse(R"(<configuration><resources>
    <clone id="db-mirror"><primitive id="db-drbd" class="ocf" provider="linbit" type="drbd">
      <instance_attributes id="i"><nvpair id="n" name="drbd_resource" value="db"/></instance_attributes>
    </primitive></clone>
    <clone id="db-copies"><primitive id="db-copy" class="ocf" provider="systole" type="mirror-state"/></clone>
    </resources><constraints><rsc_location id="db-copies-nodes" rsc="db-copies"/>
    <rsc_location id="drbd-fence-by-db" rsc="db-mirror"/><rsc_location id="drbd-fence-by-other" rsc="other"/>
    </constraints></configuration>)");
  ASSERT_TRUE(convert_configuration(document->root(), "db", {"b", "a"}));
  EXPECT_THAT(find_mirror(document->root(), "db")->nodes, testing::ElementsAre("a", "b"));
  EXPECT_THAT(document->compact(),
              AllOf(HasSubstr("drbd-fence-by-other"), Not(HasSubstr("drbd-fence-by-db")),
                    Not(HasSubstr("db-cop")), Not(HasSubstr("drbd_resource"))));
}

TEST(MirrorRequest, HasOneDisk_OrOneForEachNode) {
  EXPECT_EQ(parse_mirror("db", "/dev/disk/by-id/a=b,/srv/x")->disk_on("a"), "/dev/disk/by-id/a=b");
  const auto each = parse_mirror("db", "a=/dev/sdb,B=/dev/x=y,/srv/x/,xfs");
  ASSERT_TRUE(each);
  EXPECT_EQ(each->disk_on("b"), "/dev/x=y");
  EXPECT_EQ(each->disk_on("c"), "");
  EXPECT_EQ(each->directory + each->type, "/srv/xxfs");
  for (const char* text : {"", "a=/dev/x,/srv/x", "a=/dev/x,b=/dev/y", "a=/dev/x,A=/dev/y,/srv/x",
                           "=/dev/x,b=/dev/y,/srv/x", "a=x,b=y,/srv/x", "/dev/x,/dev/y,/srv/x",
                           "/dev/x,b=/dev/y,/srv/x", "a=/dev/x,b=/dev/y,c=/dev/z,/srv/x"})
    EXPECT_FALSE(parse_mirror("db", text)) << text;
}

TEST(MirrorRequest, TheVolumeNameFitsXfs_AndTellsLongNamesApart) {
  EXPECT_EQ(volume_name_for("postgres"), "sy1:postgres");
  EXPECT_EQ(volume_name_for("database-one").size(), 12U);
  EXPECT_NE(volume_name_for("database-one"), volume_name_for("database-two"));
}

TEST(ResourceFile, KeepsTheNameOfARefusedDisk) {
  const std::string text = "on a { disk /dev/x; }\r\non b {\n# disk /dev/z;\n\tdisk \"/dev/y\"; }";
  const std::string refused = with_disk(text, "b", base::cat("/dev/y", mirror::kRefusedSuffix));
  EXPECT_NE(refused, text);
  EXPECT_EQ(disks_in(refused, {"a", "b"}), "a=/dev/x,b=/dev/y");
  EXPECT_EQ(with_disk(refused, "b", "/dev/y"), text);
  EXPECT_EQ(with_disk(text, "c", "/dev/y"), text);
  EXPECT_FALSE(mirror::is_disk_path("/dev/x\";}"));
}

TEST(LoneCopy, IsCompleteBesideAWitness_OnlyIfThatListsItNow) {
  using enum LoneCopy::Data;
  EXPECT_EQ(judge_with_witness(kWasStandby, "db", {.unlisted = "web"}), kComplete);
  EXPECT_EQ(judge_with_witness(kWasStandby, "db", {.trouble = "silent"}), kWasStandby);
  EXPECT_EQ(judge_with_witness(kComplete, "db", {.trouble = "silent"}), kWasPrimary);
  EXPECT_EQ(judge_with_witness(kComplete, "db", {.unlisted = "web,db"}), kOutdated);
  EXPECT_EQ(judge_with_witness(kHalfCopied, "db", {}), kHalfCopied);
}

TEST(LoneCopy, IsJudgedByDrbdsFlags) {
  using enum LoneCopy::Data;
  EXPECT_EQ(judge_metadata("A:B:C:D:1:1:1:0:0:1:0\n"), kComplete);
  EXPECT_EQ(judge_metadata("A:B:C:D:1:1:1:1:0:0:0\n"), kWasPrimary);
  EXPECT_EQ(judge_metadata("A:B:C:D:1:1:0:0:0:0:1\n"), kWasPrimary);
  EXPECT_EQ(judge_metadata("A:B:C:D:1:1:0:1:0:0:0\n"), kWasStandby);
  EXPECT_EQ(judge_metadata("A:B:C:D:1:0:0:0:0:1:0\n"), kOutdated);
  EXPECT_EQ(judge_metadata("A:B:C:D:0:0:0:1:0:0:0\n"), kHalfCopied);
  EXPECT_EQ(judge_metadata("No valid meta data found"), kUnreadable);
}

}  // namespace
}  // namespace systole::crmd::mirrors
