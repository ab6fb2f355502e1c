#include "agents/native/mirror/control/private_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agents/native/mirror/control/resource_text.h"

namespace systole::mirror {
namespace {

using testing::HasSubstr;

constexpr std::string_view kEditedFile = R"(# resource db { on a { } }
resource other { on c { disk /dev/c; } }
resource "db" {
  net { shared-secret "on a { # \" }"; no-tcp-cork; }
  handlers { fence-peer "/usr/lib/ocf/resource.d/systole/mirror fence-peer"; }
  on a a.example.org
  { disk /dev/a; }
  on B.example.org { disk /dev/b; } # the standby
}
include "*.more";
)";

TEST(PrivateText, HasOnlyTheMirror_AndNoHostName) {
  EXPECT_EQ(private_text(kEditedFile, "db", "b"),
            "global { usage-count no; udev-always-use-vnr; } "
            R"(

resource "db" {
  net { shared-secret "on a { # \" }"; no-tcp-cork; }
  handlers { fence-peer "/usr/lib/ocf/resource.d/systole/mirror fence-peer"; }
  _remote_host {
 disk /dev/a; }
  _this_host { disk /dev/b; } # the standby
}
)");
}

TEST(PrivateText, KeepsTheHostSections_IfNoneIsThisNodes) {
  EXPECT_THAT(private_text(kEditedFile, "db", "c"), HasSubstr("on B.example.org {"));
}

TEST(PrivateText, IsOnlyForAWholeResourceWithTheAgentsHandler) {
  EXPECT_TRUE(has_own_handler(kEditedFile, "db"));
  EXPECT_FALSE(has_own_handler(kEditedFile, "other"));
  EXPECT_FALSE(has_own_handler(kEditedFile, "db-old"));
  EXPECT_FALSE(has_own_handler(kEditedFile.substr(0, kEditedFile.rfind('}')), "db"));
}

TEST(ResourceText, FindsANode_WithOrWithoutItsDomain) {
  EXPECT_EQ(disk_in(kEditedFile, "a.example.org"), "/dev/a");
  EXPECT_EQ(disk_in(kEditedFile, "a.example.net"), "/dev/a");
  EXPECT_EQ(disk_in(kEditedFile, "b"), "/dev/b");
  EXPECT_EQ(disk_in(kEditedFile, "b.example.net"), "");
  const std::string_view sites = "on db.east { disk /dev/e; } on db.west { disk /dev/w; }";
  EXPECT_EQ(disk_in(sites, "db.west"), "/dev/w");
  EXPECT_EQ(disk_in(sites, "db"), "");
}

TEST(ResourceText, HasTheEndpointOfEachNode) {
  const std::string_view text =
      "on a { address 192.0.2.1:7789; } on b { address ipv6 [fd00::2]:7790; }";
  EXPECT_EQ(endpoint_in(text, "a").address, "192.0.2.1");
  EXPECT_EQ(endpoint_in(text, "b").address, "fd00::2");
  EXPECT_EQ(endpoint_in(text, "b").port, 7790);
  EXPECT_EQ(endpoint_in(text, "c").address, "");
}

TEST(CommonSettings, AreCopiedOnce_UnlessTheMirrorHasItsOwn) {
  const std::string_view shared =
      "global { }\r\ncommon {\r\n net { tcp-cork yes; max-buffers 8000; # sndbuf-size 0;\r\n }\r\n"
      " disk { al-extents 3389; } handlers { fence-peer /bin/other; } }";
  const std::string text = with_common_settings(std::string(kEditedFile), "db", shared);
  EXPECT_THAT(text, HasSubstr("resource \"db\" {\n    disk {\n"
                              "        al-extents 3389; # from the section \"common\"\n    }\n"
                              "  net {\n        max-buffers 8000; # from the section \"common\"\n"
                              " shared-secret"));
  EXPECT_THAT(text, testing::Not(HasSubstr("/bin/other")));
  EXPECT_EQ(with_common_settings(text, "db", shared), text);
  EXPECT_EQ(with_common_settings(std::string(kEditedFile), "db", "common { net { } }"),
            kEditedFile);
}

}  // namespace
}  // namespace systole::mirror
