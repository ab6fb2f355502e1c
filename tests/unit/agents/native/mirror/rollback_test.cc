#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/agents/native/mirror/pair.h"

namespace systole::mirror {
namespace {

struct Snapshots : testing::Test, Pair {
  void write_for(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      ++primary.seen.activity.writes;
      ++standby.seen.activity.writes;
      pass(1);
    }
  }

  /// As the agent starts it: attached, and not connected.
  void restart(Side& side, DiskState peer_disk = DiskState::kUnknown) {
    other(side).lose_link();
    side.reboot(peer_disk == DiskState::kUnknown ? DiskState::kConsistent : DiskState::kUpToDate,
                peer_disk);
    side.seen.drbd.link = Link::kStandAlone;
    side.jobs.clear();
  }

  void roll_back(Side& side, DiskState peer_disk = DiskState::kUnknown) {
    const std::optional<WriteCount> saved = side.seen.counts.own;
    write_for(20);
    restart(side, peer_disk);
    side.seen.counts.own = saved;
    pass(5);
  }

  static bool has_run(const Side& side, Job job) {
    return std::ranges::any_of(side.jobs, [&](const auto& each) { return each.first == job; });
  }

  void finish_invalidation(Side& side) {
    side.seen.was_invalidated = true;
    side.seen.drbd.disk = DiskState::kInconsistent;
    pass(5);
  }
};

TEST_F(Snapshots, ACopyThatHasGoneBackGetsAllData) {
  roll_back(standby);
  EXPECT_EQ(standby.last.rollback, Rollback::kOwn);
  EXPECT_EQ(standby.step(Request::kConnect), Answer::kNo);
  EXPECT_EQ(primary.step(Request::kConnect), Answer::kNo);
  EXPECT_EQ(standby.step(Request::kPromote), Answer::kNo);
  EXPECT_TRUE(has_run(standby, Job::kInvalidate));
  EXPECT_FALSE(has_run(standby, Job::kConnect) || has_run(primary, Job::kInvalidate));
  finish_invalidation(standby);
  EXPECT_TRUE(has_run(standby, Job::kConnect));
  EXPECT_EQ(primary.last.rollback, Rollback::kNone);
}

TEST_F(Snapshots, OneFromJustBeforeACleanStopIsNoticed) {
  const std::optional<WriteCount> saved = standby.seen.counts.own;
  EXPECT_EQ(standby.step(Request::kPause), Answer::kWait);
  EXPECT_EQ(standby.step(Request::kPause), Answer::kYes);
  restart(standby);
  pass(2);
  EXPECT_EQ(standby.last.rollback, Rollback::kNone);
  standby.seen.counts.own = saved;
  pass(2);
  EXPECT_EQ(standby.last.rollback, Rollback::kOwn);
}

TEST_F(Snapshots, AnUnwritableCountDoesNotPreventAStop) {
  standby.can_store_count = false;
  EXPECT_EQ(standby.step(Request::kPause), Answer::kWait);
  pass(1);
  EXPECT_EQ(standby.step(Request::kPause), Answer::kYes);
}

TEST_F(Snapshots, AMachineThatResumesWithItsMemoryDisconnectsFirst) {
  const Side saved = standby;
  write_for(20);
  standby = saved;
  pass(2);
  EXPECT_TRUE(has_run(standby, Job::kDisconnect));
  EXPECT_FALSE(standby.last.can_serve);
  EXPECT_NE(standby.last.state, "current");
}

TEST_F(Snapshots, ACrashOrAnUnwritableSystemDiskIsNoRollback) {
  for (const bool can_store : {true, false}) {
    standby.can_store_count = can_store;
    write_for(35);
    restart(standby);
    pass(5);
    EXPECT_EQ(standby.last.rollback, Rollback::kNone);
    EXPECT_TRUE(has_run(standby, Job::kConnect));
    connect();
  }
}

TEST_F(Snapshots, AReinstalledNodeIsNoRollback) {
  write_for(35);
  restart(standby);
  standby.seen.counts.own.reset();
  connect();
  write_for(5);
  EXPECT_EQ(standby.last.rollback, Rollback::kNone);
  EXPECT_EQ(primary.last.rollback, Rollback::kNone);
}

TEST_F(Snapshots, AReplacedDiskIsNoRollback) {
  // The watcher outlives each disk, and the agent deletes the count.
  for (int disk = 0; disk < 2; ++disk) {
    write_for(35);
    standby.seen.counts.own.reset();
    write_for(5);
    EXPECT_EQ(standby.last.rollback, Rollback::kNone);
    EXPECT_EQ(primary.last.rollback, Rollback::kNone);
    EXPECT_FALSE(has_run(standby, Job::kDisconnect));
  }
  roll_back(standby);
  EXPECT_EQ(standby.last.rollback, Rollback::kOwn);
}

TEST_F(Snapshots, AnIdleMirrorStoresNothing) {
  const auto before = standby.seen.counts.own;
  pass(600);
  EXPECT_EQ(standby.seen.counts.own, before);
}

TEST_F(Snapshots, NothingIsOverwritten_WithoutAnIntactSource) {
  roll_back(standby);
  standby.jobs.clear();
  primary.seen.drbd.disk = DiskState::kInconsistent;
  pass(1);
  standby.jobs.clear();
  pass(120);
  EXPECT_FALSE(has_run(standby, Job::kInvalidate));
}

TEST_F(Snapshots, APersonDecides_TheRestoredCopyHasBeenUsedAlone) {
  roll_back(standby, DiskState::kOutdated);
  pass(120);
  EXPECT_TRUE(standby.last.report.has_split_brain && primary.last.report.has_split_brain);
  EXPECT_FALSE(has_run(standby, Job::kInvalidate) || has_run(primary, Job::kInvalidate));
  // The person keeps the restored copy.
  primary.seen.drbd = {.link = Link::kStandAlone, .disk = DiskState::kUpToDate};
  EXPECT_EQ(primary.step(Request::kDiscard), Answer::kWait);
  EXPECT_EQ(primary.last.job, Job::kInvalidate);
  finish_invalidation(primary);
  EXPECT_EQ(primary.step(Request::kDiscard), Answer::kYes);
  EXPECT_EQ(standby.last.rollback, Rollback::kNone);
}

TEST(WriteCountFormat, VersionOneOpens) {
  const std::string text = "systole-mirror-count-1 id=7 count=12 peer-id=9 peer-count=11";
  EXPECT_EQ(parse_write_count(text + "\r\n"), (WriteCount{"7", 12, "9", 11}));
  for (const char* damaged :
       {"", "systole-mirror-count-2 id=7 count=1", "systole-mirror-count-1 id=7",
        "systole-mirror-count-1 id=7 count=9223372036854775807"})
    EXPECT_FALSE(parse_write_count(damaged)) << damaged;
}

}  // namespace
}  // namespace systole::mirror
