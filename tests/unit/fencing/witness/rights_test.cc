#include "tests/unit/fencing/witness/guards.h"

namespace systole::witness {
namespace {

using enum model::GuardRequest;
using enum CopyState;

TEST_F(Guards, ListOnlyTheWriter_UntilItHasSeenTheResync) {
  write_alone(a);
  EXPECT_TRUE(a.got_yes);
  EXPECT_EQ(owners(), "current:db=a");
  EXPECT_EQ(b.last.report.unlisted, "db");
  a.boot();
  // The target of a resync learns of its end first.
  b.seen.copies["db"] = kInSync;
  pass(60s);
  EXPECT_EQ(owners(), "current:db=a");
  write_alone(b);
  EXPECT_FALSE(b.got_yes);
  resync();
  EXPECT_EQ(owners(), "");
}

TEST_F(Guards, KeepTheList_TheWriterBootsWithAnEmptyCib) {
  write_alone(a);
  a.boot();
  a.seen.configuration = {};
  a.seen.copies.clear();
  pass(60s);
  EXPECT_EQ(owners(), "current:db=a");
}

TEST_F(Guards, TakeAPeerWithoutADiskOffTheList_Unasked) {
  set_copies("db", kCatchingUp, kAhead);
  a.has_disk = false;
  pass(kGuardTick);
  EXPECT_EQ(owners(), "current:db=b");
}

TEST_F(Guards, TakeTheirOwnFailedCopyOffTheList_BesideADeadGuard) {
  a.is_running = false;
  set_copies("db", kAhead, kBypassed);
  set_copies("web", kAhead, kCatchingUp);
  pass(3s);
  EXPECT_EQ(owners(), "current:db=a,current:web=a");
}

TEST_F(Guards, TakeTheirOwnFailedCopyOffTheList_AlsoIfItHasDisconnectedSince) {
  a.is_running = false;
  set_copies("db", kAhead, kBypassed);
  pass(kGuardTick);
  set_copies("db", kUnknown, kBehind);
  set_copies("web", kUnknown, kBehind);
  pass(3s);
  EXPECT_EQ(owners(), "current:db=a,current:web=a");
}

TEST_F(Guards, DoNotListAPeer_WhoseDiskHasFailedFirst) {
  a.is_running = false;
  set_copies("db", kBypassed, kAhead);
  pass(kGuardTick);
  set_copies("db", kBehind, kBehind);
  pass(5s);
  EXPECT_EQ(owners(), "current:db=b");
}

TEST_F(Guards, DoNotListAPeer_ThatDrbdHasNotCompared) {
  a.is_running = false;
  set_copies("db", kUnknown, kUnknown);
  pass(1s);
  set_copies("db", kUnknown, kBehind);
  pass(1s);
  set_copies("db", kAhead, kBypassed);
  pass(5s);
  EXPECT_EQ(owners(), "");
}

TEST_F(Guards, FailOverOneMirror_WhileAnotherCatchesUp) {
  set_copies("db", kAhead, kCatchingUp);
  pass(5s);
  kill(a);
  pass(8s);
  EXPECT_TRUE(b.got_yes);
  write_alone(b, "web");
  EXPECT_TRUE(b.got_yes);
  write_alone(b, "db");
  EXPECT_FALSE(b.got_yes);
}

TEST_F(Guards, GiveAllMirrorsToTheWinnerOfASplit) {
  split();
  set_copies("web", kUnknown, kUnknown);
  b.wish = Asked{kWriteAlone, "web"};
  pass(10s);
  EXPECT_FALSE(b.got_yes);
  write_alone(a, "web");
  EXPECT_TRUE(a.got_yes);
}

TEST_F(Guards, PromiseEachMirrorSeparately_BesideADeadWitness) {
  set_witness(false);
  write_alone(a, "db");
  write_alone(b, "web");
  EXPECT_TRUE(a.got_yes && b.got_yes);
  for (GuardedNode* node : {&a, &b}) node->boot();
  set_witness(true);
  write_alone(b, "db");
  EXPECT_FALSE(b.got_yes);
  resync();
  EXPECT_TRUE(a.disk.promised.empty() && b.disk.promised.empty());
}

TEST_F(Guards, PromiseNothing_AfterABootThatMayHideWrites) {
  write_alone(a);
  a.boot();
  set_witness(false);
  write_alone(b);
  EXPECT_FALSE(b.got_yes);
}

TEST_F(Guards, RecordAPromisedRight_WhenTheWitnessReturns) {
  set_witness(false);
  write_alone(a);
  set_witness(true);
  pass(2s);
  EXPECT_EQ(owners(), "current:db=a");
}

TEST_F(Guards, IgnoreAGrant_ForAnEarlierRequest) {
  set_witness(false);
  write_alone(a);
  const PeerMessage old{.rights = {.grants = b.disk.promised}};
  resync();
  b.has_disk = false;
  write_alone(a);
  step(a, old);
  EXPECT_FALSE(step(a, Asked{kWriteAlone, "db"}));
}

TEST_F(Guards, WriteAgainAfterABoot_AlthoughTheRecordNamesTheNode) {
  write_alone(a);
  is_full = true;
  kill(b);
  a.boot();
  write_alone(a);
  EXPECT_FALSE(a.got_yes);
}

TEST_F(Guards, DropTheRightsOfAReplacedNode_OnceTheCopiesAreInSync) {
  set_copies("db", kUnknown, kUnknown);
  for (GuardedNode* node : {&a, &b}) node->boot();
  record.record.owners = {{"current:db", "c"}, {"holder", "c"}, {"lease:a", "c"}};
  ++record.revision;
  pass(5s);
  EXPECT_EQ(owners(), "current:db=c");
  resync();
  EXPECT_EQ(owners(), "");
}

TEST_F(Guards, EndAnOverride_TheRecordIsLater) {
  a.reaches_witness = false;
  kill(b);
  pass(5s);
  EXPECT_TRUE(step(a, Asked{kOverride}) && step(a, Asked{kOverride, "db"}));
  record = {.record = {{{"holder", "b"}, {"current:db", "b"}}}, .revision = record.revision + 1};
  a.reaches_witness = true;
  pass(10s);
  EXPECT_TRUE(a.last.report.is_barred && a.last.report.is_held);
  EXPECT_EQ(owners(), "current:db=b,holder=b");
  // A person who knows that record can still overrule it.
  EXPECT_TRUE(step(a, Asked{kOverride}));
  pass(2s);
  EXPECT_EQ(holder(), "a");
  EXPECT_EQ(a.last.report.unlisted, "db");
}

TEST_F(Guards, EndAnOverride_AtABoot) {
  set_witness(false);
  kill(b);
  pass(5s);
  ASSERT_TRUE(step(a, Asked{kOverride}));
  a.boot();
  pass(5s);
  EXPECT_FALSE(a.is_sole());
}

TEST_F(Guards, LeaveTheRecordAlone_ANodeWithoutADiskSeesItsPeerStop) {
  for (const char* mirror : {"db", "web"}) set_copies(mirror, kAhead, kBehind);
  a.seen.in_kernel = 0;
  a.seen.has_manager = false;
  a.wish = Asked{kGoodbye};
  pass(5s);
  EXPECT_TRUE(a.got_yes);
  EXPECT_EQ(holder(), "");
}

TEST_F(Guards, HoldNothing_OnceThePeerCannotTakeOverByTheLease) {
  a.seen.configuration.fences_by_lease = false;
  pass(2s);
  EXPECT_FALSE(a.last.needs_lease);
  // The peer has not learnt of the change, and even boots.
  a.reaches_witness = false;
  b.boot();
  split();
  pass(60s);
  EXPECT_FALSE(a.last.report.is_held || b.got_yes);
  EXPECT_NE(model::witness_obstacle(b.last.report), "");
  EXPECT_TRUE(step(b, Asked{kOutwait}));
}

TEST_F(Guards, KeepTheLease_UntilThePeerOrTheWitnessKnows) {
  a.reaches_witness = false;
  split();
  a.seen.configuration.fences_by_lease = false;
  pass(10s);
  EXPECT_TRUE(a.last.report.is_held && b.got_yes);
}

TEST_F(Guards, WaitForAWholeLease_AfterThePeerHasResumedIt) {
  a.seen.configuration.fences_by_lease = false;
  pass(2s);
  a.seen.in_kernel = 0;
  b.seen.in_kernel = 1;
  pass(1s);
  split();
  pass(20s);
  a.seen.configuration.fences_by_lease = true;
  pass(kGuardTick);
  EXPECT_TRUE(a.last.needs_lease);
  pass(5s);
  EXPECT_FALSE(b.got_yes);
  pass(3s);
  EXPECT_TRUE(b.got_yes);
}

TEST_F(Guards, HoldNothing_InAClusterOfOneNode) {
  set_witness(false);
  kill(b);
  a.seen.configuration = {.has_quorum = true, .has_one_node = true};
  pass(60s);
  EXPECT_FALSE(a.last.report.is_held);
}

TEST_F(Guards, DivideTheHolderOfVersionOne_AndGiveEachPartBack) {
  record = {.record = parse_record("systole-witness-1 holder=b").value_or(Record()),
            .revision = record.revision + 1};
  set_copies("db", kUnknown, kUnknown);
  b.boot();
  b.seen.configuration.has_quorum = false;
  pass(5s);
  EXPECT_EQ(owners(), "all=b");
  EXPECT_EQ(a.last.report.unlisted, "db");
  b.seen.configuration.has_quorum = true;
  pass(5s);
  EXPECT_EQ(owners(), "current:db=b");
  write_alone(a);
  EXPECT_FALSE(a.got_yes);
  resync();
  EXPECT_EQ(owners(), "");
}

TEST_F(Guards, KeepAPromiseOfVersionOne_UntilThePeerIsClear) {
  set_copies("db", kUnknown, kUnknown);
  a.disk = parse_promises("systole-guard-promises-1 waiver=7.1 id=x").value_or(Promises());
  for (GuardedNode* node : {&a, &b}) node->boot();
  pass(5s);
  EXPECT_EQ(a.last.report.unlisted, "db,web");
  write_alone(a);
  EXPECT_FALSE(a.got_yes);
  resync();
  EXPECT_EQ(a.disk.promised, RightMap());
}

}  // namespace
}  // namespace systole::witness
