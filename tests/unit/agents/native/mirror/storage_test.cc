#include <gtest/gtest.h>

#include "tests/unit/agents/native/mirror/pair.h"

namespace systole::mirror {
namespace {

struct Storage : testing::Test, Pair {};

TEST_F(Storage, RaisesAnAlarmAndThenFences_IfThePrimarysDiskStalls) {
  primary.seen.activity.is_probe_pending = true;
  pass(39);
  EXPECT_TRUE(primary.last.report.is_stalled);
  EXPECT_FALSE(primary.last.wants_fencing);
  pass(2);
  EXPECT_TRUE(primary.last.wants_fencing);
  ++primary.seen.activity.probes;
  pass(1);
  EXPECT_FALSE(primary.last.wants_fencing);
}

TEST_F(Storage, FencesNobody_IfAFailoverIsUselessOrUnwanted) {
  primary.seen.activity.is_probe_pending = true;
  std::vector<Pair> cases(5, *this);
  cases[0].primary.limits.stall_limit = {};
  cases[1].primary.seen.cluster.is_in_maintenance = true;
  cases[2].primary.seen.cluster.is_peer_all_current = false;
  cases[3].standby.seen.drbd.disk = DiskState::kInconsistent;
  cases[4].standby.seen.activity.is_probe_pending = true;
  for (Pair& each : cases) {
    each.pass(300);
    EXPECT_TRUE(each.primary.last.report.is_stalled);
    EXPECT_FALSE(each.primary.last.wants_fencing || each.standby.last.wants_fencing);
  }
  cases[4].standby.seen.activity.is_probe_pending = false;
  cases[4].pass(10);
  EXPECT_FALSE(cases[4].primary.last.wants_fencing);
}

TEST_F(Storage, IsNotStalled_IfItIsSlow) {
  primary.seen.activity = {.is_probe_pending = true, .has_pending_writes = true};
  for (int i = 0; i < 100; ++i) {
    pass(8);
    EXPECT_FALSE(primary.last.report.is_stalled);
    ++primary.seen.activity.writes;
  }
}

TEST_F(Storage, IsStalled_IfOnlyReadsComplete) {
  primary.seen.activity.has_pending_writes = true;
  for (int i = 0; i < 12; ++i) {
    ++primary.seen.activity.reads;
    pass(1);
  }
  EXPECT_TRUE(primary.last.report.is_stalled);
}

TEST_F(Storage, ReportsLittleSpace_WithoutFlapping) {
  for (const auto& [percent, is_low] : {std::pair(10, false), {9, true}, {11, true}, {12, false}}) {
    primary.seen.file_system = FileSystemState{percent};
    pass(1);
    EXPECT_EQ(primary.last.report.is_low_on_space, is_low) << percent;
  }
}

TEST_F(Storage, VerifiesMonthlyAtNight_AndRepairsNothing) {
  const auto skip = [&](std::int64_t days, int hour) {
    for (Side* side : {&primary, &standby}) {
      side->seen.wall_seconds += days * 86400;
      side->seen.local_hour = hour;
    }
    pass(5);
  };
  skip(29, 1);
  skip(1, 12);
  EXPECT_TRUE(primary.jobs.empty());
  skip(0, 1);
  primary.seen.drbd.link = Link::kVerifying;
  pass(1);
  connect();
  primary.seen.drbd.out_of_sync_kib = 8;
  pass(100);
  EXPECT_EQ(primary.last.report.differing_kib, 8);
  EXPECT_GT(primary.last.report.verified_at, 30 * 86400);
  ASSERT_EQ(primary.jobs.size(), 1U);
  EXPECT_EQ(primary.jobs.front().first, Job::kVerify);
  EXPECT_TRUE(standby.jobs.empty());
}

TEST_F(Storage, DoesNotCountAVerify_ThatWasInterrupted) {
  primary.seen.drbd.link = Link::kVerifying;
  pass(1);
  lose_link();
  pass(1);
  connect();
  pass(1);
  EXPECT_EQ(primary.last.report.verified_at, std::nullopt);
}

TEST(VerifyRecord, ReadsVersionOne_AndRefusesLaterOnes) {
  const std::string text = "systole-mirror-1 first-seen=5 verified=7\n";
  EXPECT_EQ(parse_verify_record(text), (VerifyRecord{5, 7}));
  EXPECT_EQ(to_text(VerifyRecord{5, 7}), text);
  EXPECT_EQ(parse_verify_record("systole-mirror-2 verified=7"), std::nullopt);
}

}  // namespace
}  // namespace systole::mirror
