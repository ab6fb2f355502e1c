#include "tests/unit/lib/import/imported.h"

namespace systole::importer {
namespace {

Imported heartbeat(const std::string& lines, const std::string& settings = "",
                   const Options& options = {}) {
  return {Format::kHaresources,
          {{"d/haresources", lines}},
          options,
          {{"d/ha.cf", "NODE One two\n" + settings},
           {"d/switch", "# comment\n192.0.2.9 admin hunter2\n"},
           {"d/conf/web.cf", "virtual=192.0.2.1:80\n\treal=192.0.2.11 gate\n"}}};
}

const std::string kTwoLines = R"(ONE 192.0.2.1/24/eth0/192.0.2.255 drbddisk::r0 \
# a comment between continued lines
	Filesystem::-Ldata::/srv/data::ext4 app::$(reboot)::it's::hunter2
two IPv6addr::2001:db8::1/64 ldirectord::web.cf # a comment
)";

TEST(ImportHeartbeat, KeepsTheOrderOfEachLine) {
  const Imported result = heartbeat(kTwoLines);
  EXPECT_THAT(result.members("group-ip-192-0-2-1"),
              ElementsAre("ip-192-0-2-1", "drbddisk", "fs-srv-data", "app"));
  EXPECT_THAT(result.members("group-ip-2001-db8-1"),
              ElementsAre("ip-2001-db8-1", "lvs-192-0-2-1-80"));
  EXPECT_EQ(result.value("ip-192-0-2-1", "broadcast"), "192.0.2.255");
  EXPECT_EQ(result.value("fs-srv-data", "device"), "LABEL=data");
  EXPECT_THAT(result.cib(), HasSubstr(R"(rsc="group-ip-192-0-2-1" node="one" score="100")"));
  EXPECT_THAT(result.report(), HasSubstr("d/haresources:3: converted: Filesystem"));
}

TEST(ImportHeartbeat, KeepsArgumentsAsDataAndOutOfTheReport) {
  const Imported result = heartbeat(kTwoLines);
  EXPECT_EQ(result.value("app", "arguments"), R"x('$(reboot)' 'it'"'"'s' hunter2)x");
  EXPECT_THAT(result.report(), Not(HasSubstr("hunter2")));
}

TEST(ImportHeartbeat, UsesOnlyScripts_OnRequest) {
  const Imported result = heartbeat(kTwoLines, "", {.keep_scripts = true});
  EXPECT_THAT(result.members("group-IPaddr"),
              ElementsAre("IPaddr", "drbddisk", "Filesystem", "app"));
  EXPECT_EQ(result.value("IPv6addr", "arguments"), "2001:db8::1/64");
}

TEST(ImportHeartbeat, GivesTheSameCib_ForAFileFromWindows) {
  EXPECT_EQ(heartbeat(as_from_windows(kTwoLines)).cib(), heartbeat(kTwoLines).cib());
}

TEST(ImportHeartbeat, ConvertsFenceDevicesWithoutShowingTheirValues) {
  const Imported result =
      heartbeat(kTwoLines, "stonith baytech switch\nstonith_host one rps10 /dev/ttyS1 two 0\n");
  EXPECT_EQ(result.value("fence-baytech", "password"), "hunter2");
  EXPECT_EQ(result.value("fence-rps10", "serial_to_targets"), "/dev/ttyS1 two 0");
  EXPECT_THAT(result.cib(), HasSubstr(R"(attribute="#uname" operation="ne" value="one")"));
  EXPECT_THAT(result.cib(), Not(HasSubstr("fence-placeholder")));
  EXPECT_THAT(result.report() + result.corosync_conf(), Not(HasSubstr("hunter2")));
  EXPECT_EQ(heartbeat(kTwoLines, "stonith_host * baytech a b hunter2 c\n").error(),
            "d/ha.cf:2: stonith_host: expected the values ipaddr login password");
}

TEST(ImportHeartbeat, KeepsFencingOn_WithoutADevice) {
  const Imported result = heartbeat(kTwoLines);
  EXPECT_EQ(result.value("", "stonith-enabled"), "true");
  EXPECT_EQ(result.value("fence-placeholder", "target-role"), "Stopped");
  EXPECT_THAT(result.report(), HasSubstr("the source has no fence device"));
}

TEST(ImportHeartbeat, NamesTheLineAndTheExpectation_ForBadInput) {
  EXPECT_EQ(heartbeat("three a\n").error(),
            "d/haresources:1: expected the name of a node in ha.cf");
  EXPECT_THAT(heartbeat("one\n").error(), HasSubstr(":1: one: expected resources"));
  EXPECT_THAT(heartbeat("one ../x\n").error(), HasSubstr(":1: expected an address, or the name"));
  EXPECT_THAT(heartbeat("one 192.0.2.1\ntwo 192.0.2.1\n").error(), HasSubstr("defined twice"));
  EXPECT_THAT(heartbeat("# nothing\n").error(), HasSubstr("nothing to convert"));
  EXPECT_THAT(heartbeat(kTwoLines, "crm respawn\n").error(), HasSubstr("runs Pacemaker"));
  EXPECT_THAT(heartbeat(kTwoLines, "deadtime soon\n").error(),
              HasSubstr("d/ha.cf:2: deadtime: expected seconds"));
  EXPECT_THAT(heartbeat(kTwoLines, "ping `reboot`\n").error(), HasSubstr("expected an address"));
}

TEST(ImportHeartbeat, WarnsOfAResourceInTwoGroups) {
  const Imported result = heartbeat("one 192.0.2.1 apache app::a\ntwo 192.0.2.2 apache app::b\n");
  EXPECT_THAT(result.report(), HasSubstr("haresources:2: approximated: apache: line 1 has"));
  EXPECT_THAT(result.report(), HasSubstr("haresources:2: converted: app"));
}

TEST(ImportHeartbeat, WaitsForTheOtherNodesPing_AndForTheDeadTime) {
  for (const auto& [settings, dampen] :
       FileTexts{{"", "44s"}, {"deadtime 6", "20s"}, {"deadping 1\nping b", "19s"}}) {
    EXPECT_EQ(heartbeat("one 192.0.2.1", "ping a\n" + settings).value("ping", "dampen"), dampen);
  }
  EXPECT_THAT(heartbeat("one 192.0.2.1").corosync_conf(), HasSubstr("token: 30000"));
}

}  // namespace
}  // namespace systole::importer
