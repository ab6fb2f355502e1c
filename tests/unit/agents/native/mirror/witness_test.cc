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
};

TEST_F(Witnessed, NeitherATimerNorAFencingReplacesTheRecord) {
  split();
  primary.seen.cluster.peer_node = standby.seen.cluster.peer_node = PeerNode::kOff;
  EXPECT_FALSE(is_standby_promoted());
  pass(600);
  EXPECT_FALSE(primary.may_write_alone());
  primary.owns_right = true;
  EXPECT_TRUE(primary.may_write_alone());
}

TEST_F(Witnessed, TheWatchersDoNotYieldToEachOther) {
  lose_link();
  pass(600);
  EXPECT_EQ(standby.last.message.yields_to, "");
  EXPECT_FALSE(primary.may_write_alone());
}

TEST_F(Witnessed, AListedCopyServesAfterALoneBoot_UnlessItsDiskIsAnother) {
  lose_contact();
  standby.reboot(DiskState::kConsistent);
  standby.owns_right = true;
  Side with_other_disk = standby;
  EXPECT_TRUE(is_standby_promoted());
  standby = with_other_disk;
  standby.seen.counts.own.reset();
  EXPECT_FALSE(is_standby_promoted());
}

TEST_F(Witnessed, DrbdsOwnFlagDoesNotPromoteACopy) {
  lose_contact();
  standby.reboot(DiskState::kUpToDate, DiskState::kOutdated);
  EXPECT_FALSE(is_standby_promoted());
  standby.owns_right = true;
  EXPECT_TRUE(is_standby_promoted());
}

TEST_F(Witnessed, TheHealthyCopyReportsAPeerWithoutADisk) {
  primary.seen.drbd.disk = standby.seen.drbd.peer_disk = DiskState::kDiskless;
  pass(1);
  EXPECT_EQ(standby.last.question, GuardQuestion::kWriteAlone);
  EXPECT_EQ(primary.last.question, GuardQuestion::kNone);
  // DRBD would call this copy up to date even if it were stale.
  primary.seen.drbd.is_primary = standby.seen.drbd.is_peer_primary = false;
  EXPECT_FALSE(is_standby_promoted());
  standby.owns_right = true;
  EXPECT_TRUE(is_standby_promoted());
}

TEST_F(Witnessed, APermissionFromBeforeALinkDoesNotCount) {
  split();
  pass(2);
  primary.owns_right = primary.seen.events.was_linked = true;
  EXPECT_FALSE(primary.may_write_alone());
}

TEST_F(Witnessed, AnUnlistedCopyIsNotCurrent_AndNeedsAPerson) {
  standby.seen.witness.is_listed = false;
  pass(1);
  EXPECT_EQ(standby.last.state, "syncing 100");
  split();
  pass(20);
  EXPECT_FALSE(standby.last.can_serve);
  EXPECT_TRUE(standby.last.report.needs_consent);
  EXPECT_EQ(standby.step(Request::kConsent), Answer::kWait);
  EXPECT_EQ(standby.last.question, GuardQuestion::kOverride);
  standby.owns_right = standby.seen.witness.is_listed = true;
  EXPECT_EQ(standby.step(Request::kConsent), Answer::kYes);
  // A repeated override would beat a later record.
  EXPECT_NE(standby.last.question, GuardQuestion::kOverride);
  standby.owns_right = standby.seen.witness.is_listed = false;
  EXPECT_FALSE(is_standby_promoted());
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
