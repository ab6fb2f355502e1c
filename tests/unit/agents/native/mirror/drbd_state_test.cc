#include "lib/model/drbd_state.h"

#include <gtest/gtest.h>

#include "agents/native/mirror/core/driver.h"
#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {
namespace {

using model::parse_proc_drbd;

constexpr std::string_view kProc = R"(version: 8.4.11 (api:1/proto:86-101)
 0: cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C s-----
    ns:1 nr:0 dw:1 dr:1 al:1 bm:0 lo:0 pe:0 ua:0 ap:2 ep:1 wo:f oos:0
 1: cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----
    ns:0 nr:1 dw:1 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:280
	[=>..................] sync'ed: 12.5% (280/320)K
	finish: 0:00:07 speed: 40 (40) want: 250 K/sec
 2: cs:Unconfigured

10: cs:StandAlone ro:Secondary/Unknown ds:UpToDate/Outdated   r----s
)";

DrbdState device(int minor) {
  return parse_proc_drbd(kProc, minor).value_or(DrbdState{.percent = -1});
}

TEST(Driver, IsTested_OnlyWithTheVersionAndWithoutAnotherCore) {
  const std::string heading = "version: 8.4.11 (api:1/proto:86-101)\nsrcversion: 96ED19D4 \n";
  EXPECT_EQ(parse_driver(heading).untested_name(), "");
  EXPECT_EQ(parse_driver(heading + "core: 9.3.1\n").untested_name(), "9.3.1");
  EXPECT_EQ(parse_driver(heading + "(core:9.3.1)").untested_name(), "9.3.1");
  EXPECT_TRUE(parse_driver(heading + "core: 9.3.1").is_usable());
  EXPECT_EQ(parse_driver("version: 8.4.12 (api:1)").untested_name(), "8.4.12");
  EXPECT_FALSE(parse_driver("version: 9.2.8 (api:2/proto:86-122)").is_usable());
  EXPECT_FALSE(parse_driver("").is_usable());
}

TEST(ProcDrbd, KeepsTheDevicesApart) {
  EXPECT_TRUE(device(0).is_primary && device(0).is_suspended);
  EXPECT_FALSE(device(0).is_linked() || device(0).is_ahead());
  EXPECT_EQ(device(0).out_of_sync_kib, 0);
  EXPECT_EQ(device(1).link, Link::kSyncTarget);
  EXPECT_TRUE(device(1).is_peer_primary);
  EXPECT_EQ(device(1).percent, 12);
  EXPECT_EQ(device(1).out_of_sync_kib, 280);
  EXPECT_EQ(device(2).percent, 0);
  EXPECT_FALSE(parse_proc_drbd(kProc, 3));
  EXPECT_TRUE(device(10).is_ahead() && !device(10).is_suspended);
}

TEST(ProcDrbd, HasTheProgress_InBothUnits) {
  EXPECT_EQ(device(1).left_kib, 280);
  EXPECT_EQ(device(1).rate_kib, 40);
  const DrbdState large =
      parse_proc_drbd(R"( 1: cs:VerifyS ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
    ns:7 nr:5 dw:0 dr:353092 al:8 bm:0 lo:3969 pe:893 ua:5108 ap:0 ep:1 wo:f oos:0
	[>....................] verified:  2.8% (12136/12476)M
	finish: 0:01:46 speed: 116,176 (110,000) want: 224,840 K/sec
)",
                      1)
          .value_or(DrbdState());
  EXPECT_EQ(large.left_kib, 12136 * 1024);
  EXPECT_EQ(large.rate_kib, 116176);
  EXPECT_EQ(large.link_kib, 12);
}

TEST(ProcDrbd, NeverReadsAsAhead_IfItIsCutOff) {
  for (std::size_t size = 0; size < kProc.size(); ++size) {
    EXPECT_FALSE(parse_proc_drbd(kProc.substr(0, size), 0).value_or(DrbdState()).is_ahead());
  }
}

TEST(DrbdEvents, TellThisDiskFromThePeers) {
  DrbdEvents events;
  read_event("change peer-device name:db volume:0 replication:Off peer-disk:DUnknown", events);
  read_event("call helper name:db minor:0 helper:initial-split-brain", events);
  EXPECT_FALSE(events.was_linked || events.was_degraded || events.found_split_brain);
  read_event("change peer-device name:db volume:0 replication:WFBitMapT", events);
  read_event("change device name:db volume:0 minor:0 disk:Outdated", events);
  read_event("call helper name:db minor:0 helper:split-brain", events);
  EXPECT_TRUE(events.was_linked && events.was_degraded && events.found_split_brain);
}

}  // namespace
}  // namespace systole::mirror
