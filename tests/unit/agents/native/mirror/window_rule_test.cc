#include <gtest/gtest.h>

#include "tests/unit/agents/native/mirror/pair.h"

namespace systole::mirror {
namespace {

struct WritingAlone : testing::Test, Pair {};

bool takes_over(Side& side) {
  side.seen.cluster.peer.reset();
  side.seen.cluster.peer_node = PeerNode::kOff;
  return side.step(Request::kPromote) == Answer::kYes;
}

TEST_F(WritingAlone, IsNotAllowed_WhileConnected) {
  for (Side* side : {&primary, &standby}) {
    EXPECT_FALSE(side->may_write_alone());
    EXPECT_EQ(side->last.state, "current");
    EXPECT_TRUE(side->last.can_serve);
    EXPECT_TRUE(side->jobs.empty());
  }
}

TEST_F(WritingAlone, Waits_UntilThePeerIsFenced) {
  split();
  pass(30);
  EXPECT_EQ(primary.step(Request::kWriteAlone), Answer::kWait);
  EXPECT_TRUE(primary.last.report.writes_wait);
  EXPECT_EQ(primary.last.report.wait_limit, 108);
  EXPECT_EQ(standby.step(Request::kPromote), Answer::kWait);
  primary.seen.cluster.peer_node = PeerNode::kOff;
  EXPECT_TRUE(primary.may_write_alone());
}

TEST_F(WritingAlone, ExcludesATakeover_AtEachSecondOfASplit) {
  lose_contact();
  primary.lose_link();
  pass(3);
  standby.lose_link();
  for (int second = 4; second < 300; ++second) {
    pass(1);
    Side winner = standby;
    EXPECT_EQ(takes_over(winner), second <= kWindow + 3) << second;
    EXPECT_EQ(primary.may_write_alone(), second > kWindow + 10) << second;
  }
  EXPECT_FALSE(standby.last.can_serve);
  EXPECT_TRUE(standby.last.report.needs_consent);
}

TEST_F(WritingAlone, ExcludesATakeover_AfterAPauseOfTheStandby) {
  standby.is_paused = true;
  can_talk = false;
  primary.lose_link();
  pass(120);
  ASSERT_TRUE(primary.may_write_alone());
  // It still sees the link and the old confirmation.
  standby.is_paused = false;
  pass(2);
  standby.lose_link();
  EXPECT_FALSE(takes_over(standby));
}

TEST_F(WritingAlone, DoesNotCount_ThePauseOfThePrimary) {
  split();
  pass(2);
  primary.is_paused = true;
  pass(600);
  EXPECT_FALSE(primary.may_write_alone());
}

TEST_F(WritingAlone, HasNoTimeLimit_IfThisNodeMayCountAsFenced) {
  split();
  Pair fabric = *this;
  fabric.primary.seen.cluster.fencing = Fencing::kLeavesNodeRunning;
  primary.seen.cluster.has_quorum = false;
  for (Pair* pair : {&fabric, static_cast<Pair*>(this)}) {
    pair->pass(600);
    EXPECT_FALSE(pair->primary.may_write_alone());
    EXPECT_EQ(pair->primary.last.report.wait_limit, std::nullopt);
  }
}

TEST_F(WritingAlone, KeepsTheWindow_IfOneSideChangesTheFencingTime) {
  split();
  primary.seen.cluster.fencing_time = Seconds(30);
  standby.seen.cluster.fencing_time = Seconds(300);
  pass(kWindow + 5);
  EXPECT_FALSE(primary.may_write_alone());
  EXPECT_FALSE(takes_over(standby));
}

TEST_F(WritingAlone, BeginsAtOnce_IfTheStandbyYields) {
  lose_link();
  pass(2);
  EXPECT_EQ(primary.last.proof, Proof::kPeerYielded);
  ASSERT_FALSE(standby.jobs.empty());
  EXPECT_EQ(standby.jobs.front().first, Job::kOutdate);
  EXPECT_FALSE(takes_over(standby));
}

TEST_F(WritingAlone, IgnoresAYield_OfAnEarlierDisconnection) {
  lose_link();
  pass(2);
  can_talk = false;
  // The link has returned and broken again between two observations.
  primary.seen.events.was_linked = true;
  EXPECT_FALSE(primary.may_write_alone());
}

TEST_F(WritingAlone, GivesNoWindow_BeforeThePrimaryHasSeenTheEndOfTheResync) {
  standby.seen.events.was_degraded = true;
  primary.seen.drbd.peer_disk = DiskState::kInconsistent;
  pass(5);
  EXPECT_NE(standby.last.state, "current");
  split();
  EXPECT_FALSE(takes_over(standby));
}

TEST_F(WritingAlone, DisbelievesAFencing_IfTheLinkOutlivesIt) {
  lose_contact();
  standby.seen.cluster.peer_node = PeerNode::kOff;
  pass(20);
  standby.lose_link();
  EXPECT_FALSE(takes_over(standby));
}

TEST_F(WritingAlone, StaysAllowed_AfterThePeerHasStopped) {
  split();
  standby.seen.cluster.peer = PeerMessage{.has_stopped = true};
  pass(1);
  lose_contact();
  pass(600);
  EXPECT_EQ(standby.step(Request::kPromote), Answer::kYes);
}

TEST_F(WritingAlone, NeedsAPerson_AfterABoot) {
  split();
  primary.reboot(DiskState::kConsistent);
  EXPECT_FALSE(takes_over(primary));
  EXPECT_TRUE(primary.last.report.needs_consent);
  EXPECT_EQ(primary.step(Request::kConsent), Answer::kYes);
  EXPECT_TRUE(takes_over(primary));
}

TEST_F(WritingAlone, NeedsNoPerson_IfTheDiskSaysThatThePeerIsOutdated) {
  split();
  primary.reboot(DiskState::kUpToDate, DiskState::kOutdated);
  EXPECT_TRUE(takes_over(primary));
  EXPECT_TRUE(primary.last.can_serve);
}

TEST_F(WritingAlone, RefusesConsent_ForAHalfCopiedDiskOrBesideAPrimary) {
  standby.reboot(DiskState::kConsistent);
  EXPECT_EQ(standby.step(Request::kConsent), Answer::kNo);
  split();
  standby.reboot(DiskState::kInconsistent);
  EXPECT_EQ(standby.step(Request::kConsent), Answer::kNo);
  EXPECT_TRUE(standby.last.report.is_half_copied);
  EXPECT_FALSE(standby.last.report.needs_consent);
}

TEST_F(WritingAlone, PromotesNeither_IfBothHaveWrittenAlone) {
  primary.reboot(DiskState::kUpToDate, DiskState::kOutdated);
  standby.reboot(DiskState::kUpToDate, DiskState::kOutdated);
  pass(20);
  EXPECT_FALSE(primary.last.can_serve);
  EXPECT_FALSE(takes_over(standby));
}

TEST_F(WritingAlone, DistrustsACopy_ThatHasOnlyMetADisklessSecondary) {
  primary.reboot(DiskState::kDiskless, DiskState::kUpToDate);
  standby.reboot(DiskState::kUpToDate, DiskState::kDiskless);
  primary.seen.drbd.link = standby.seen.drbd.link = Link::kEstablished;
  pass(5);
  EXPECT_FALSE(standby.last.can_serve);
  lose_link();
  pass(5);
  EXPECT_FALSE(standby.last.can_serve);
}

}  // namespace
}  // namespace systole::mirror
