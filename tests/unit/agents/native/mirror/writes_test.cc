#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/agents/native/mirror/pair.h"

namespace systole::mirror {
namespace {

struct Writes : testing::Test, Pair {
  const model::MirrorReport& report() const { return primary.last.report; }
  std::ptrdiff_t runs_of(Job job) const {
    return std::ranges::count(primary.jobs, job, &std::pair<Job, std::int64_t>::first);
  }

  /// A test ends only if the core wants it.
  void pass_with(LinkTest result, int seconds) {
    for (int i = 0; i < seconds; ++i) {
      primary.seen.link_test = primary.last.wants_link_test ? result : LinkTest::kNone;
      pass(1);
    }
    primary.seen.link_test = LinkTest::kNone;
  }

  void start_on(LinkTest result) {
    primary.reboot(DiskState::kUpToDate);
    primary.seen.drbd.is_primary = true;
    connect();
    pass_with(result, 20);
  }

  /// What the job kDisconnect does, once the handler has its permission.
  void go_on_alone() {
    lose_link();
    primary.seen.writing.has_pending_writes = false;
    primary.seen.drbd = {
        .is_primary = true, .disk = DiskState::kUpToDate, .peer_disk = DiskState::kOutdated};
  }
};

TEST_F(Writes, OnlyALongFreezeIsReported) {
  primary.seen.writing.is_probe_entering = true;
  pass(14);
  EXPECT_FALSE(report().is_frozen);
  pass(3);
  EXPECT_TRUE(report().is_frozen);
  pass(200);
  EXPECT_TRUE(primary.jobs.empty() && primary.last.can_serve && !primary.last.wants_fencing);
  primary.seen.writing = {.probes = 1};
  pass(1);
  EXPECT_FALSE(report().is_frozen);
}

TEST_F(Writes, HangOnlyIfNoneCompletes) {
  primary.seen.writing.has_pending_writes = primary.seen.writing.is_probe_writing = true;
  for (int i = 0; i < 10; ++i) {
    ++primary.seen.writing.completed;
    pass(8);
    EXPECT_FALSE(report().writes_hang);
  }
  primary.seen.writing.has_pending_writes = false;
  pass(4);
  EXPECT_TRUE(report().writes_hang);
}

TEST_F(Writes, ThatHangWithoutAnyDisk_GetThePrimaryFenced) {
  lose_link();
  primary.seen.drbd = {.is_primary = true, .disk = DiskState::kDiskless};
  pass(200);
  EXPECT_FALSE(primary.last.wants_fencing);
  primary.seen.writing.has_pending_writes = true;
  pass(39);
  EXPECT_FALSE(primary.last.wants_fencing);
  pass(3);
  EXPECT_TRUE(primary.last.wants_fencing);
}

TEST_F(Writes, AStalledDiskIsReportedOnlyAsSuch) {
  primary.seen.writing.has_pending_writes = primary.seen.activity.has_pending_writes = true;
  pass(12);
  EXPECT_TRUE(report().is_stalled);
  EXPECT_FALSE(report().writes_hang);
}

TEST_F(Writes, ALinkThatDropsLargePacketsIsLeftUntilItIsRepaired) {
  start_on(LinkTest::kPasses);
  EXPECT_FALSE(primary.last.wants_link_test);
  primary.seen.writing.has_pending_writes = true;
  pass_with(LinkTest::kDropsLarge, 5);
  EXPECT_EQ(runs_of(Job::kDisconnect), 1);
  go_on_alone();
  pass_with(LinkTest::kDropsLarge, 2000);
  pass_with(LinkTest::kSilent, 10);
  EXPECT_EQ(report().link_fault, model::link_fault::kLargePackets);
  EXPECT_EQ(runs_of(Job::kConnect), 0);
  pass_with(LinkTest::kPasses, 1);
  EXPECT_EQ(runs_of(Job::kConnect), 1);
  EXPECT_EQ(report().link_fault, "");
}

TEST_F(Writes, LargePingsThatHaveNeverPassedKeepNoCopiesApartForGood) {
  start_on(LinkTest::kDropsLarge);
  EXPECT_EQ(report().link_fault, "");
  primary.seen.writing.has_pending_writes = true;
  pass_with(LinkTest::kDropsLarge, 12);
  EXPECT_EQ(runs_of(Job::kDisconnect), 1);
  go_on_alone();
  pass_with(LinkTest::kDropsLarge, 590);
  EXPECT_EQ(runs_of(Job::kConnect), 0);
  pass_with(LinkTest::kDropsLarge, 20);
  EXPECT_GT(runs_of(Job::kConnect), 0);
}

TEST_F(Writes, APrimaryWithoutADiskKeepsItsLink) {
  start_on(LinkTest::kPasses);
  primary.seen.drbd.disk = DiskState::kInconsistent;
  pass_with(LinkTest::kDropsLarge, 20);
  EXPECT_EQ(runs_of(Job::kDisconnect), 0);
}

TEST_F(Writes, ABlockedPortIsNamed_OnlyWhileBothCopiesTryToConnect) {
  go_on_alone();
  primary.seen.drbd.link = Link::kConnecting;
  pass_with(LinkTest::kPasses, 25);
  EXPECT_EQ(report().link_fault, model::link_fault::kPort);
  pass_with(LinkTest::kSilent, 1);
  EXPECT_EQ(report().link_fault, model::link_fault::kSilent);
  lose_contact();
  pass(1);
  EXPECT_EQ(report().link_fault, "");
}

}  // namespace
}  // namespace systole::mirror
