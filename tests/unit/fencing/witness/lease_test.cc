#include "tests/unit/fencing/witness/guards.h"

namespace systole::witness {
namespace {

using enum model::GuardRequest;

/// Corosync needs the whole tolerance to notice a silence. All times here are simulated.
struct Tolerances : Guards, testing::WithParamInterface<Milliseconds> {
  Tolerances() { set_tolerance(tolerance); }

  void expect_no_hold(Milliseconds time) {
    const Milliseconds end = a.seen.now + time;
    pass_until([&] { return a.last.report.is_held || a.seen.now >= end; });
    EXPECT_FALSE(a.last.report.is_held);
  }

  const Milliseconds tolerance = GetParam();
};

INSTANTIATE_TEST_SUITE_P(All, Tolerances, testing::Values(1s, 3s, 10s));

TEST_P(Tolerances, TheLeaseOfADeadNodeEnds_WhileCorosyncDetectsTheLoss) {
  a.is_running = false;
  pass(tolerance);
  EXPECT_FALSE(b.is_sole());
  split();
  EXPECT_LE(pass_until([&] { return b.got_yes; }), 2 * b.last.tick);
}

TEST_P(Tolerances, ANodeThatReachesTheWitnessKeepsItsLease_AndWinsTheSplit) {
  a.is_heard = b.is_heard = false;
  expect_no_hold(tolerance - a.last.tick);
  EXPECT_TRUE(record.record.entry_of("a").relies);
  split();
  expect_no_hold(3 * tolerance);
  EXPECT_TRUE(a.got_yes && !b.is_sole());
}

TEST_P(Tolerances, ANodeThatHasReliedOnTheWitness_GetsAWholeLease) {
  a.is_heard = b.is_heard = false;
  pass(tolerance * 3 / 4);
  kill(a);
  EXPECT_GE(pass_until([&] { return b.got_yes; }), tolerance);
  EXPECT_TRUE(b.got_yes);
}

TEST_P(Tolerances, AShortSilenceLeavesNoTrace) {
  a.is_heard = b.is_heard = false;
  expect_no_hold(tolerance * 3 / 4);
  a.is_heard = b.is_heard = true;
  expect_no_hold(tolerance);
  EXPECT_EQ(owners(), "");
  EXPECT_FALSE(record.record.entry_of("a").relies || record.record.entry_of("b").relies);
  const std::int64_t revision = record.revision;
  pass(60s);
  EXPECT_EQ(record.revision, revision);
}

TEST_P(Tolerances, TheServingNodeWins_ItsMembershipChangesLater) {
  a.is_heard = b.is_heard = false;
  pass(tolerance);
  b.seen.is_peer_member = false;
  b.wish = Asked{kDepose};
  expect_no_hold(2 * tolerance);
  EXPECT_EQ(holder(), "a");
}

TEST_P(Tolerances, TheServingNodeLoses_ItsOwnCorosyncHangs) {
  a.corosync_hangs = true;
  a.is_heard = b.is_heard = false;
  pass(tolerance);
  b.seen.is_peer_member = false;
  b.wish = Asked{kDepose};
  pass(2 * tolerance);
  EXPECT_TRUE(b.got_yes && a.last.report.is_held);
}

TEST(RecordViews, GiveAWriteAThirdOfTheTolerance) {
  RecordView view("x", 0s, 0);
  view.set_term(model::term_for(12s));
  ASSERT_TRUE(view.next_call(0s, std::nullopt, false));
  view.finish(0s, {.revision = 1});
  EXPECT_EQ(view.next_call(0s, Record(), false).value_or(RecordCall()).timeout, 4s);
}

TEST_P(Tolerances, AReadConfirmsNobody_WithoutAnEntry) {
  is_full = true;
  a.is_heard = b.is_heard = false;
  pass(tolerance);
  EXPECT_TRUE(a.last.report.is_held);
}

TEST_F(Guards, WaitForThePeersLease_ItsToleranceIsLonger) {
  set_tolerance(1s);
  a.seen.tolerance = 12s;
  pass(10s);
  a.reaches_witness = false;
  split();
  EXPECT_GE(pass_until([&] { return b.got_yes; }), 10s);
}

TEST_F(Guards, WaitForALeaseFromTheWitness_ItsEntryHasComeAndGoneUnseen) {
  set_tolerance(3s);
  record.record.nodes["a"].term = 8s;
  ++record.revision;
  kill(a);
  EXPECT_GE(pass_until([&] { return b.got_yes; }), 12s);
  EXPECT_TRUE(b.got_yes);
}

TEST_F(Guards, ShortenTheLeaseAtOnce_WhenTheToleranceFalls) {
  set_tolerance(30s);
  a.seen.tolerance = 3s;
  step(a, Tick{});
  EXPECT_LE(a.last.lease_end, a.seen.now + 2s);
}

TEST_F(Guards, WaitForTheLongestLease_AfterABoot) {
  set_tolerance(30s);
  a.reaches_witness = false;
  split();
  b.boot();
  b.seen.tolerance = 1s;
  b.wish = Asked{kDepose};
  EXPECT_GE(pass_until([&] { return b.got_yes; }), 30s);
  EXPECT_TRUE(b.got_yes);
}

TEST_F(Guards, RememberThePeersLease_ThroughARestart) {
  kill(a);
  b.restart();
  pass(7s);
  EXPECT_TRUE(b.got_yes);
}

TEST_F(Guards, KeepVersionTwoAndItsTimes_BesideAnOldGuard) {
  record = {.revision = record.revision + 1};
  a.is_old = b.is_old = true;
  for (GuardedNode* node : {&a, &b}) node->boot();
  a.seen.in_kernel = 1;
  set_tolerance(30s);
  EXPECT_LE(a.last.lease_end, a.seen.now + 4s);
  a.is_running = false;
  pass(20s);
  split();
  EXPECT_GE(pass_until([&] { return b.got_yes; }), 7s);
  EXPECT_EQ(to_text(record.record), "systole-witness-2 holder=b,lease:a=b");
  a.boot();
  a.is_old = b.is_old = false;
  resync();
  EXPECT_TRUE(to_text(record.record).starts_with("systole-witness-3 terms="));
}

}  // namespace
}  // namespace systole::witness
