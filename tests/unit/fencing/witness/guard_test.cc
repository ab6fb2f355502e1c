#include <gtest/gtest.h>

#include "fencing/witness/core/guard.h"

namespace systole::witness {
namespace {

using namespace std::chrono_literals;
using enum model::GuardRequest;

struct GuardedNode {
  explicit GuardedNode(const std::string& name)
      : guard(name, {}, {}, {}),
        seen{.name = name,
             .id = "x",
             .is_peer_member = true,
             .has_manager = true,
             .unsynced = std::set<std::string>(),
             .saved = disk} {}

  bool has_lease() const { return seen.now < last.lease_end; }
  bool is_sole() const { return last.report.is_sole; }

  void boot() {
    guard = Guard(seen.name + std::to_string(seen.now.count()), seen.now, disk, {});
    seen.saved = disk;
    seen.in_kernel = 0;
    wish.reset();
  }

  Promises disk;
  Guard guard;
  Observation seen;
  Decision last;
  std::optional<Asked> wish;  ///< repeated in each tick
  bool got_yes = false;
  bool is_running = true;
  bool reaches_witness = true;
  bool has_disk = true;
  bool gets_results = true;
  std::optional<RecordResult> late_result;
};

/// Node a serves, and b is idle. Messages and calls take no time.
struct Guards : testing::Test {
  Guards() {
    a.seen.in_kernel = 1;
    pass(5s);
  }

  RecordResult call(const RecordCall& wanted) {
    if (is_full && wanted.kind != RecordCall::Kind::kRead) return {.trouble = "silent"};
    const bool writes =
        wanted.kind == RecordCall::Kind::kWrite && wanted.revision == record.revision;
    if (writes) record = {.holder = wanted.holder, .revision = record.revision + 1};
    RecordResult result = record;
    result.was_written = writes;
    return result;
  }

  bool step(GuardedNode& node, const Event& event) {
    const Decision decision = node.last = node.guard.step(node.seen, event);
    if (node.has_disk) node.disk = node.guard.promises();
    node.seen.saved = node.disk == node.guard.promises() ? std::optional(node.disk) : std::nullopt;
    if (decision.message && node.seen.is_peer_member == true) {
      step(&node == &a ? b : a,
           parse_peer_message(to_text(*decision.message)).value_or(PeerMessage()));
    }
    if (!decision.call) return decision.says_yes;
    const RecordResult result =
        node.reaches_witness ? call(*decision.call) : RecordResult{.trouble = "silent"};
    if (node.gets_results) step(node, result);
    node.late_result = result;
    return decision.says_yes;
  }

  void pass(Milliseconds time) {
    for (; time > 0s; time -= kGuardTick) {
      a.seen.now = b.seen.now += kGuardTick;
      for (GuardedNode* node : {&b, &a}) {
        if (node->is_running) node->got_yes = step(*node, node->wish ? Event(*node->wish) : Tick{});
      }
      EXPECT_FALSE(a.is_running && b.is_running && a.is_sole() && b.is_sole());
    }
  }

  void split() {
    a.seen.is_peer_member = b.seen.is_peer_member = false;
    a.wish = b.wish = Asked{kDepose};
  }

  void meet() {
    for (GuardedNode* node : {&a, &b}) {
      node->seen.is_peer_member = node->is_running = true;
      node->wish.reset();
    }
  }

  void kill(GuardedNode& node) {
    node.is_running = false;
    split();
  }

  void write_alone(GuardedNode& node) {
    a.seen.unsynced = b.seen.unsynced = {"db"};
    node.wish = Asked{kWriteAlone, "db"};
    pass(5s);
  }

  void resync() {
    meet();
    a.seen.unsynced = b.seen.unsynced = std::set<std::string>();
    pass(5s);
  }

  void set_witness(bool works) { a.reaches_witness = b.reaches_witness = works; }

  GuardedNode a{"a"};
  GuardedNode b{"b"};
  RecordResult record{.revision = 2};
  bool is_full = false;
};

TEST_F(Guards, FenceADeadNode_AfterTheHeadStartTheLeaseAndTheMargin) {
  kill(a);
  pass(7s);
  EXPECT_FALSE(b.got_yes);
  pass(kGuardTick);
  EXPECT_TRUE(b.got_yes);
  EXPECT_EQ(record.holder, "b");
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
  EXPECT_EQ(record.holder, "");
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
  pass(6s);
  meet();
  pass(1s);
  EXPECT_TRUE(a.has_lease() && !a.last.must_reset);
}

TEST_F(Guards, WaitForALatePort_AfterALossOfTheWitnessOrTheCarrier) {
  for (bool* works : {&b.reaches_witness, &b.seen.has_carrier}) {
    kill(a);
    b.wish.reset();
    *works = false;
    pass(works == &b.reaches_witness ? 3s : 1s);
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
  EXPECT_EQ(record.holder, "a");
}

TEST_F(Guards, NeverTakeAWipedRolledBackOrFullWitnessForAYes) {
  const RecordResult intact = record;
  for (const std::string trouble : {"missing", "rolled-back", "read-only"}) {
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

TEST_F(Guards, KeepTheRecord_UntilTheMirrorIsCurrent) {
  write_alone(a);
  EXPECT_TRUE(a.got_yes);
  a.boot();
  pass(60s);
  EXPECT_EQ(record.holder, "a");
  write_alone(b);
  EXPECT_FALSE(b.got_yes);
  resync();
  EXPECT_EQ(record.holder, "");
}

TEST_F(Guards, WaiveAtACleanStop_BesideADeadWitness) {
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

TEST_F(Guards, LeaveTheRecordToThePeer_TheStatusStillShowsAStoppedService) {
  a.seen.running = 1;
  a.seen.in_kernel = 0;
  a.seen.has_manager = false;
  a.wish = Asked{kGoodbye};
  pass(1s);
  EXPECT_TRUE(a.got_yes);
  EXPECT_EQ(record.holder, "b");
}

TEST_F(Guards, TakeNoRecord_WhileAnOldWaiverIsOnTheDisk) {
  set_witness(false);
  write_alone(a);
  ASSERT_TRUE(a.got_yes);
  b.has_disk = false;
  set_witness(true);
  resync();
  write_alone(b);
  EXPECT_FALSE(b.got_yes);
  b.has_disk = true;
  pass(1s);
  EXPECT_TRUE(b.got_yes);
}

TEST_F(Guards, IgnoreAnAcknowledgement_FromBeforeAWaiver) {
  b.gets_results = false;
  step(b, Asked{kTake});
  ASSERT_EQ(record.holder, "b");
  write_alone(a);
  ASSERT_TRUE(a.got_yes);
  resync();
  step(b, b.late_result.value_or(RecordResult()));
  EXPECT_FALSE(step(b, Asked{kTake}));
}

TEST_F(Guards, DoNotAsk_ForAnIdleNodeThatCouldNotServe) {
  kill(a);
  for (const bool is_stale : {true, false}) {
    b.seen.is_stale = is_stale;
    b.seen.is_drained = !is_stale;
    pass(60s);
    EXPECT_EQ(record.holder, "");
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
