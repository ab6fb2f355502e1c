#include <gtest/gtest.h>

#include "tests/unit/agents/native/mirror/pair.h"

namespace systole::mirror {
namespace {

struct Witnessed : testing::Test, Pair {
  Witnessed() {
    primary.seen.witness.is_used = standby.seen.witness.is_used = true;
    pass(3);
  }

  bool is_standby_promoted() {
    standby.step(Request::kPromote);
    return standby.step(Request::kPromote) == Answer::kYes;
  }

  bool does_standby_serve_after_lone_boot() {
    lose_contact();
    standby.reboot(DiskState::kConsistent);
    standby.seen.events.was_degraded = standby.is_sole = true;
    return is_standby_promoted();
  }
};

TEST_F(Witnessed, NeitherATimerNorAFencingReplacesTheRecord) {
  split();
  primary.seen.cluster.peer_node = standby.seen.cluster.peer_node = PeerNode::kOff;
  EXPECT_FALSE(is_standby_promoted());
  pass(600);
  EXPECT_FALSE(primary.may_write_alone());
  primary.is_sole = true;
  EXPECT_TRUE(primary.may_write_alone());
}

TEST_F(Witnessed, TheMarkSurvivesAStopAndABoot) {
  standby.step(Request::kHold);
  standby.seen.drbd = {};
  standby.step();
  EXPECT_TRUE(does_standby_serve_after_lone_boot());
}

TEST_F(Witnessed, AFailedDiskEndsTheMark) {
  standby.seen.drbd.disk = DiskState::kDiskless;
  standby.step();
  EXPECT_FALSE(does_standby_serve_after_lone_boot());
}

TEST_F(Witnessed, AResyncCountsOnlyWhenItsSourceHasConfirmedIt) {
  standby.seen.drbd.disk = primary.seen.drbd.peer_disk = DiskState::kInconsistent;
  pass(2);
  standby.seen.drbd.disk = DiskState::kUpToDate;
  pass(2);
  EXPECT_FALSE(does_standby_serve_after_lone_boot());
}

TEST_F(Witnessed, APrimaryNeedsThatConfirmationToo) {
  primary.seen.drbd.disk = standby.seen.drbd.peer_disk = DiskState::kInconsistent;
  pass(2);
  primary.seen.drbd.disk = DiskState::kUpToDate;
  primary.is_sole = true;
  split();
  pass(5);
  EXPECT_FALSE(primary.may_write_alone());
}

TEST_F(Witnessed, AYieldWaitsUntilTheMarkIsDeleted) {
  standby.can_store_mark = false;
  lose_link();
  pass(10);
  EXPECT_FALSE(primary.may_write_alone());
  standby.can_store_mark = true;
  pass(3);
  EXPECT_TRUE(primary.may_write_alone());
  EXPECT_FALSE(does_standby_serve_after_lone_boot());
}

TEST_F(Witnessed, ACopyThatWasPermittedDoesNotYield) {
  split();
  standby.is_sole = true;
  ASSERT_TRUE(is_standby_promoted());
  standby.is_sole = false;
  standby.step();
  can_talk = true;
  pass(5);
  EXPECT_FALSE(primary.may_write_alone());
}

TEST_F(Witnessed, APermissionFromBeforeALinkDoesNotCount) {
  split();
  pass(2);
  primary.is_sole = primary.seen.events.was_linked = true;
  EXPECT_FALSE(primary.may_write_alone());
}

TEST_F(Witnessed, ABarredCopyHasNoScore) {
  split();
  pass(600);
  EXPECT_TRUE(standby.last.can_serve);
  standby.seen.witness.is_barred = true;
  pass(1);
  EXPECT_FALSE(standby.last.can_serve);
  EXPECT_EQ(standby.step(Request::kConsent), Answer::kNo);
}

TEST_F(Witnessed, TheWinnerDisconnectsFromAFencedPrimary) {
  lose_contact();
  EXPECT_FALSE(is_standby_promoted());
  EXPECT_TRUE(standby.jobs.empty());
  standby.seen.cluster.peer_node = PeerNode::kOff;
  standby.step(Request::kPromote);
  EXPECT_EQ(standby.last.job, Job::kDisconnect);
}

}  // namespace
}  // namespace systole::mirror
