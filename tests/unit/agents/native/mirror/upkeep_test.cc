#include "agents/native/mirror/core/upkeep.h"

#include <gtest/gtest.h>

#include "lib/model/progress_text.h"
#include "tests/unit/agents/native/mirror/pair.h"

namespace systole::mirror {
namespace {

constexpr std::int64_t kGibInKib = 1 << 20;

struct Upkeep : testing::Test, Pair {
  /// Of 10 GiB.
  void verify_up_to(std::int64_t gib) {
    for (Side* side : {&primary, &standby}) {
      side->seen.drbd.link = Link::kVerifying;
      side->seen.drbd.size_kib = 10 * kGibInKib;
      side->seen.drbd.left_kib = (10 - gib) * kGibInKib;
    }
    pass(1);
  }

  static double stored_gib(const Side& side) {
    return static_cast<double>(side.copy.record().start_sector()) / 2 / kGibInKib;
  }
};

TEST_F(Upkeep, ContinuesAVerify_AfterALostLink) {
  verify_up_to(0);
  verify_up_to(4);
  EXPECT_EQ(primary.last.report.verify_percent, 40);
  const VerifyRecord before = standby.copy.record();
  lose_link();
  pass(1);
  EXPECT_EQ(standby.copy.record(), before) << "a takeover must not wait for the record";
  connect();
  pass(25);
  ASSERT_FALSE(primary.jobs.empty());
  EXPECT_EQ(primary.jobs.back().first, Job::kVerify);
  for (const Side* side : {&primary, &standby}) {
    EXPECT_TRUE(stored_gib(*side) > 3.9 && stored_gib(*side) < 4);
  }
  verify_up_to(9);
  connect();
  primary.jobs.clear();
  pass(600);
  EXPECT_TRUE(primary.jobs.empty());
  EXPECT_EQ(primary.copy.record().position_kib, std::nullopt);
  EXPECT_NE(primary.last.report.verified_at, std::nullopt);
}

TEST_F(Upkeep, StoresThePosition_ForAPowerCut) {
  verify_up_to(0);
  verify_up_to(6);
  pass(300);
  Copy rebooted("c", parse_verify_record(to_text(standby.copy.record())).value_or(VerifyRecord()));
  connect();
  rebooted.step(standby.seen, standby.limits);
  EXPECT_GT(rebooted.record().position_kib, 5 * kGibInKib);
}

TEST_F(Upkeep, DoesNotCountAVerify_ThatACommandHasStopped) {
  verify_up_to(0);
  verify_up_to(3);
  for (Side* side : {&primary, &standby}) side->step(Request::kPause);
  connect();
  standby.step(Request::kRelease);
  pass(60);
  EXPECT_TRUE(primary.jobs.empty());
  primary.step(Request::kRelease);
  pass(25);
  ASSERT_EQ(primary.jobs.size(), 1U);
  for (const Side* side : {&primary, &standby}) {
    EXPECT_EQ(side->last.report.verified_at, std::nullopt);
    EXPECT_GT(stored_gib(*side), 2.9);
  }
}

TEST_F(Upkeep, DoesNotContinueAVerify_IfTheyAreTurnedOff) {
  primary.limits.verify_days = 0;
  verify_up_to(3);
  primary.step(Request::kPause);
  connect();
  pass(600);
  EXPECT_TRUE(primary.jobs.empty());
}

TEST_F(Upkeep, TrimsOnceOnMonday_IfBothCopiesCan) {
  TrimSchedule schedule;
  EXPECT_FALSE(schedule.take_turn(primary.seen, 2, true));
  EXPECT_FALSE(schedule.take_turn(primary.seen, 1, false));
  EXPECT_FALSE(schedule.take_turn(standby.seen, 1, true));
  EXPECT_TRUE(schedule.take_turn(primary.seen, 1, true));
  pass(600);
  EXPECT_FALSE(schedule.take_turn(primary.seen, 1, true));
  lose_link();
  EXPECT_FALSE(TrimSchedule::may_trim(primary.seen));
}

TEST_F(Upkeep, TrimsAThinVolume_AfterALargeResync) {
  for (const bool is_thin : {false, true}) {
    TrimSchedule schedule;
    primary.seen.drbd.link = Link::kSyncSource;
    primary.seen.drbd.peer_disk = DiskState::kInconsistent;
    primary.seen.drbd.out_of_sync_kib = kGibInKib;
    schedule.observe(primary.seen, is_thin);
    EXPECT_FALSE(schedule.take_turn(primary.seen, 3, true));
    connect();
    EXPECT_EQ(schedule.take_turn(primary.seen, 3, true), is_thin);
    EXPECT_FALSE(schedule.take_turn(primary.seen, 3, true));
  }
}

TEST(Pace, IsSetByOneNode) {
  EXPECT_FALSE(sets_pace({.link = Link::kEstablished, .is_primary = true}));
  EXPECT_TRUE(sets_pace({.link = Link::kSyncSource, .is_primary = true}));
  EXPECT_FALSE(sets_pace({.link = Link::kSyncTarget, .is_peer_primary = true}));
  EXPECT_TRUE(sets_pace({.link = Link::kSyncTarget}));
  EXPECT_FALSE(sets_pace({.link = Link::kSyncSource}));
}

TEST(ShownProgress, ChangesRarely_AndEndsWithTheWork) {
  ShownProgress progress;
  const auto at = [&](int second, Link link) {
    progress.observe({.now = Seconds(second),
                      .drbd = {.link = link, .left_kib = 6000 - 100 * second, .rate_kib = 100}});
    model::MirrorReport report;
    progress.complete(report);
    return report.seconds_left;
  };
  EXPECT_EQ(at(0, Link::kSyncTarget), std::nullopt);
  EXPECT_EQ(at(10, Link::kSyncTarget), 50);
  EXPECT_EQ(at(19, Link::kSyncTarget), 50);
  EXPECT_EQ(at(20, Link::kSyncTarget), 40);
  EXPECT_EQ(at(21, Link::kEstablished), std::nullopt);
}

TEST(ProgressText, ChoosesItsUnits) {
  EXPECT_EQ(model::progress_text(250, 0), "250 KiB/s, 1 s left");
  EXPECT_EQ(model::progress_text(46080, 750), "45 MiB/s, 12 min left");
  EXPECT_EQ(model::progress_text(1024000, 19080), "1000 MiB/s, 5 h 18 min left");
}

}  // namespace
}  // namespace systole::mirror
