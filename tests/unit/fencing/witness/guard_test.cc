#include "tests/unit/fencing/witness/guards.h"

namespace systole::witness {
namespace {

using enum model::GuardRequest;

TEST_F(Guards, FenceADeadNode_AfterTheLeaseAndTheMargin) {
  kill(a);
  pass(5s);
  EXPECT_FALSE(b.got_yes);
  pass(1s + kGuardTick);
  EXPECT_TRUE(b.got_yes);
  EXPECT_EQ(holder(), "b");
  set_witness(false);
  pass(60s);
  EXPECT_TRUE(b.has_lease());
}

TEST_F(Guards, LetTheServingNodeWinASplit_AndResetNoIdleNode) {
  split();
  pass(10s);
  EXPECT_TRUE(a.got_yes && a.has_lease());
  EXPECT_TRUE(b.last.report.is_barred && !b.has_lease());
  resync();
  EXPECT_TRUE(b.has_lease() && !b.last.must_reset);
  EXPECT_EQ(holder(), "");
}

TEST_F(Guards, ResetAFencedNodeWithServices_EvenAfterTheWinnersBoot) {
  a.reaches_witness = false;
  split();
  pass(10s);
  EXPECT_TRUE(a.last.report.is_held);
  b.boot();
  resync();
  EXPECT_TRUE(a.last.must_reset);
  EXPECT_FALSE(a.has_lease());
}

TEST_F(Guards, GiveTheLeaseBack_TheNodeReturnsBeforeItIsFenced) {
  kill(a);
  pass(5s);
  ASSERT_TRUE(b.is_sole());
  meet();
  pass(1s);
  EXPECT_TRUE(a.has_lease() && !a.last.must_reset);
}

TEST_F(Guards, WaitForALatePort_AfterALossOfTheWitnessOrTheCarrier) {
  for (bool* works : {&b.reaches_witness, &b.seen.has_carrier}) {
    kill(a);
    b.wish.reset();
    *works = false;
    pass(works == &b.reaches_witness ? 6s : 1s);
    *works = true;
    b.wish = Asked{kDepose};
    pass(29s);
    EXPECT_FALSE(b.is_sole());
    pass(9s);
    EXPECT_TRUE(b.got_yes);
    a.boot();
    resync();
  }
}

TEST_F(Guards, NeedNoWitness_WhileTheyAreTogether) {
  set_witness(false);
  pass(60s);
  EXPECT_TRUE(a.has_lease());
  EXPECT_EQ(a.last.report.trouble, "silent");
  kill(b);
  pass(4s);
  EXPECT_TRUE(a.last.report.is_held);
  EXPECT_TRUE(step(a, Asked{kOverride}));
  EXPECT_TRUE(a.has_lease());
  set_witness(true);
  pass(2s);
  EXPECT_EQ(holder(), "a");
}

TEST_F(Guards, NeverTakeAWipedRolledBackOrFullWitnessForAYes) {
  const RecordResult intact = record;
  for (const std::string trouble : {"missing", "read-only", "rolled-back"}) {
    is_full = trouble == "read-only";
    record = is_full ? intact
                     : RecordResult{.trouble = trouble == "missing" ? trouble : "", .revision = 1};
    meet();
    pass(15s);
    EXPECT_EQ(b.last.report.trouble, trouble);
    split();
    pass(120s);
    EXPECT_FALSE(a.is_sole() || b.is_sole()) << trouble;
  }
}

TEST_F(Guards, DoNotWaitForALatePort_AMemberOfTheEtcdHasBeenReached) {
  RecordView view("x", 0s, 0);
  for (Milliseconds now = 0s; now < 10s; now += kShortestCallTimeout) {
    ASSERT_TRUE(view.next_call(now, std::nullopt, false));
    view.finish(now + kShortestCallTimeout, {.trouble = "silent", .was_reached = true});
    EXPECT_FALSE(view.is_cut_off(now + kShortestCallTimeout));
  }
  EXPECT_TRUE(view.is_cut_off(20s));
}

TEST_F(Guards, PromiseAtACleanStop_BesideADeadWitness) {
  set_witness(false);
  b.seen.has_manager = b.has_disk = false;
  b.wish = Asked{kGoodbye};
  for (int second = 0; second < 5; ++second) {
    pass(1s);
    EXPECT_FALSE(b.got_yes || a.is_sole());
  }
  b.has_disk = true;
  pass(1s);
  EXPECT_TRUE(b.got_yes);
  b.boot();
  b.reaches_witness = true;
  split();
  pass(60s);
  EXPECT_TRUE(a.has_lease());
  EXPECT_FALSE(b.is_sole() || b.has_lease());
}

TEST_F(Guards, NeedNoWitness_AfterTheClusterHasStoppedInMaintenance) {
  a.seen.has_manager = false;
  a.wish = Asked{kGoodbye};
  pass(1s);
  EXPECT_TRUE(a.got_yes);
  a.seen.is_peer_member = b.seen.is_peer_member = std::nullopt;
  set_witness(false);
  pass(60s);
  EXPECT_TRUE(a.has_lease());
}

TEST_F(Guards, HoldNobody_TheLinkBreaksAfterAStopInMaintenance) {
  b.seen.in_kernel = 1;
  b.seen.has_manager = false;
  b.wish = Asked{kGoodbye};
  pass(1s);
  b.seen.is_peer_member = std::nullopt;
  a.seen.is_peer_member = false;
  b.wish.reset();
  pass(5s);
  write_alone(a, "db");
  write_alone(b, "web");
  pass(20s);
  EXPECT_TRUE(a.got_yes && b.got_yes);
  EXPECT_TRUE(a.has_lease() && b.has_lease());
  EXPECT_EQ(holder(), "");
}

TEST_F(Guards, PromiseTheMirrorsAtACleanStop_TheirPromotionComesLater) {
  set_witness(false);
  pass(5s);
  set_copies("db", CopyState::kUnknown, CopyState::kUnknown);
  b.seen.has_manager = false;
  b.wish = Asked{kGoodbye};
  for (int tick = 0; tick < 20 && !b.got_yes; ++tick) pass(kGuardTick);
  ASSERT_TRUE(b.got_yes);
  b.is_running = false;
  a.seen.is_peer_member = false;
  pass(20s);
  write_alone(a, "db");
  EXPECT_TRUE(a.got_yes);
  b.seen.has_manager = true;
  resync();
  EXPECT_EQ(b.disk.promised, RightMap());
}

TEST_F(Guards, LeaveTheRecordToThePeer_TheStatusStillShowsAStoppedService) {
  a.seen.running = 1;
  a.seen.in_kernel = 0;
  a.seen.has_manager = false;
  a.wish = Asked{kGoodbye};
  pass(1s);
  EXPECT_TRUE(a.got_yes);
  EXPECT_EQ(holder(), "b");
}

TEST_F(Guards, IgnoreAnAcknowledgement_FromBeforeAPromise) {
  b.gets_results = false;
  step(b, Asked{kTake});
  ASSERT_EQ(holder(), "b");
  a.wish = Asked{kTake};
  pass(5s);
  ASSERT_TRUE(a.got_yes);
  resync();
  step(b, Asked{kTake});
  step(b, b.late_result.value_or(RecordResult()));
  EXPECT_FALSE(step(b, Asked{kTake}));
}

TEST_F(Guards, DoNotAsk_ForAnIdleNodeThatCouldNotServe) {
  kill(a);
  for (const bool is_stale : {true, false}) {
    for (auto& copy : b.seen.copies)
      copy.second = is_stale ? CopyState::kBehind : CopyState::kUnknown;
    b.seen.is_drained = !is_stale;
    pass(60s);
    EXPECT_EQ(holder(), "");
  }
}

TEST_F(Guards, DoNotFenceAPeer_WhoseAddressesArePermanent) {
  a.seen.is_armed = false;
  pass(2s);
  kill(a);
  pass(60s);
  EXPECT_FALSE(b.got_yes);
}

}  // namespace
}  // namespace systole::witness
