#include <gtest/gtest.h>

#include "tests/unit/agents/native/mirror/pair.h"

namespace systole::mirror {
namespace {

struct Repairing : testing::Test, Pair {};

std::vector<std::int64_t> times_of(const Side& side, Job job) {
  std::vector<std::int64_t> times;
  for (const auto& [each, second] : side.jobs) {
    if (each == job) times.push_back(second - 21);
  }
  return times;
}

TEST_F(Repairing, Reconnects_WithGrowingPauses) {
  split();
  standby.seen.drbd.link = Link::kStandAlone;
  pass(80);
  EXPECT_EQ(times_of(standby, Job::kConnect),
            (std::vector<std::int64_t>{0, 1, 3, 7, 15, 31, 51, 71}));
}

TEST_F(Repairing, DoesNothing_InMaintenanceOrWhilePaused) {
  split();
  primary.seen.drbd.link = Link::kStandAlone;
  standby.seen.drbd.disk = DiskState::kDiskless;
  standby.seen.cluster.is_in_maintenance = true;
  primary.step(Request::kPause);
  pass(100);
  EXPECT_TRUE(primary.jobs.empty());
  EXPECT_TRUE(standby.jobs.empty());
  primary.step(Request::kRelease);
  EXPECT_EQ(primary.last.job, Job::kConnect);
}

TEST_F(Repairing, StaysDisconnectedForAWhile_AfterTwoBrokenResyncs) {
  const auto break_resync = [&] {
    primary.seen.drbd = {.link = Link::kSyncSource,
                         .is_primary = true,
                         .disk = DiskState::kUpToDate,
                         .peer_disk = DiskState::kInconsistent};
    standby.seen.drbd = {.link = Link::kSyncTarget,
                         .is_peer_primary = true,
                         .disk = DiskState::kInconsistent,
                         .peer_disk = DiskState::kUpToDate};
    pass(18);
    primary.seen.drbd.link = standby.seen.drbd.link = Link::kConnecting;
    pass(1);
  };
  break_resync();
  EXPECT_TRUE(primary.jobs.empty());
  break_resync();
  EXPECT_EQ(primary.last.job, Job::kDisconnect);
  primary.seen.drbd.link = Link::kStandAlone;
  pass(59);
  EXPECT_TRUE(times_of(primary, Job::kConnect).empty());
  pass(1);
  EXPECT_EQ(primary.last.job, Job::kConnect);
}

TEST_F(Repairing, StaysDisconnected_AfterTheSourceOfTwoResyncsHasFailed) {
  const auto fail_resync = [&] {
    primary.seen.drbd = {.link = Link::kSyncSource,
                         .disk = DiskState::kUpToDate,
                         .peer_disk = DiskState::kInconsistent};
    primary.step();
    primary.seen.drbd = {.link = Link::kEstablished, .peer_disk = DiskState::kInconsistent};
    primary.step();
    EXPECT_EQ(primary.last.report.disk_fault, model::disk_fault::kUnreadable);
    primary.seen.drbd = {.disk = DiskState::kUpToDate, .peer_disk = DiskState::kOutdated};
    primary.jobs.clear();
    pass(400);
  };
  fail_resync();
  EXPECT_FALSE(times_of(primary, Job::kConnect).empty());
  EXPECT_EQ(primary.last.report.disk_fault, "");
  fail_resync();
  EXPECT_TRUE(times_of(primary, Job::kConnect).empty());
  EXPECT_EQ(primary.last.report.disk_fault, model::disk_fault::kUnreadable);
  primary.step(Request::kConnect);
  EXPECT_EQ(primary.last.answer, Answer::kNo);
  primary.step(Request::kRelease);
  EXPECT_EQ(primary.last.job, Job::kConnect);
}

TEST_F(Repairing, WaitsForAPerson_InASplitBrain) {
  lose_link();
  primary.seen.drbd.link = standby.seen.drbd.link = Link::kStandAlone;
  primary.seen.events.found_split_brain = true;
  pass(100);
  for (const Side* side : {&primary, &standby}) {
    EXPECT_TRUE(times_of(*side, Job::kConnect).empty());
    EXPECT_TRUE(side->last.report.has_split_brain);
  }
  connect();
  pass(3);
  EXPECT_EQ(standby.last.state, "current");
}

TEST_F(Repairing, LeavesTheLinkAndAttaches_OnADisklessStandby) {
  standby.seen.drbd.disk = DiskState::kDiskless;
  pass(1);
  EXPECT_EQ(standby.last.job, Job::kDisconnect);
  lose_link();
  standby.seen.drbd.link = Link::kStandAlone;
  pass(50);
  EXPECT_EQ(times_of(standby, Job::kAttach), (std::vector<std::int64_t>{5, 10, 20, 40}));
  EXPECT_TRUE(times_of(standby, Job::kConnect).empty());
  EXPECT_TRUE(primary.may_write_alone());
}

TEST_F(Repairing, MovesAPrimary_OnlyIfItsDiskStaysAway) {
  primary.seen.drbd.disk = standby.seen.drbd.peer_disk = DiskState::kDiskless;
  pass(25);
  EXPECT_TRUE(primary.last.can_serve);
  EXPECT_FALSE(times_of(primary, Job::kAttach).empty());
  pass(10);
  EXPECT_FALSE(primary.last.can_serve);
  EXPECT_TRUE(standby.last.can_serve);
}

TEST_F(Repairing, MakesDrbdCallItsHandlerAgain_IfWritesStaySuspended) {
  lose_link();
  pass(20);
  EXPECT_EQ(times_of(primary, Job::kDisconnect).size(), 1U);
}

}  // namespace
}  // namespace systole::mirror
