// Clones of a node, and a witness that is restored or replaced.

#include "fencing/witness/emergency_claim.h"
#include "fencing/witness/hand_over.h"
#include "tests/unit/fencing/witness/guards.h"

namespace systole::witness {
namespace {

using enum model::GuardRequest;

/// A clone of node a reaches only the witness, and wants everything.
struct BesideClone : Guards {
  BesideClone() {
    clone.guard = Guard("clone", a.seen.now, a.disk, {});
    clone.seen.is_peer_member = false;
    clone.seen.copies.clear();
  }

  void pass_with_clone(Milliseconds time) {
    for (; time > 0s; time -= kGuardTick) {
      pass(kGuardTick);
      clone.seen.now = a.seen.now;
      step(clone, Asked{kTake});
      step(clone, Asked{kWriteAlone, "db"});
    }
  }

  GuardedNode clone{"a", "b"};
};

TEST_F(BesideClone, TheOriginalReportsIt_UntilItIsSwitchedOff) {
  pass_with_clone(5s);
  for (int second = 0; second < 600; ++second) {
    pass_with_clone(1s);
    ASSERT_TRUE(a.last.report.has_clone && !b.last.report.has_clone) << second;
    ASSERT_EQ(owners(), "");
  }
  EXPECT_EQ(clone.last.report.trouble, "displaced");
  pass(5min);
  EXPECT_FALSE(a.last.report.has_clone);
}

TEST_F(BesideClone, TheStandbyTakesOver) {
  pass_with_clone(10s);
  kill(a);
  pass_with_clone(7s);
  EXPECT_TRUE(b.got_yes);
  write_alone(b);
  EXPECT_TRUE(b.got_yes);
}

TEST_F(BesideClone, ASoleOriginalKeepsItsRights) {
  kill(b);
  write_alone(a);
  pass_with_clone(10s);
  EXPECT_TRUE(a.got_yes && a.is_sole() && a.last.report.has_clone);
  EXPECT_EQ(clone.last.report.trouble, "displaced");
}

TEST_F(BesideClone, TheOriginalCanReboot) {
  pass_with_clone(10s);
  a.boot();
  pass_with_clone(10s);
  EXPECT_EQ(a.last.report.trouble, "");
  write_alone(a, "web");
  EXPECT_TRUE(a.got_yes);
}

TEST_F(Guards, ReportNoClone_AfterABootOrARestart) {
  a.boot();
  pass(5s);
  b.restart();
  pass(5s);
  EXPECT_FALSE(a.last.report.has_clone || b.last.report.has_clone);
}

TEST_F(Guards, MakeAnOlderRecordVoid_ForANodeThatHasNotSeenTheNewer) {
  const RecordResult backup = record;
  kill(b);
  write_alone(a);
  record = backup;
  pass(5s);
  EXPECT_TRUE(a.got_yes);
  a.is_running = false;
  b.boot();
  b.is_running = true;
  write_alone(b);
  pass(60s);
  EXPECT_FALSE(b.got_yes);
  EXPECT_EQ(b.last.report.trouble, "rolled-back");
}

/// Node a serves without its guard.
struct Emergency : Guards {
  base::Result<void> claim(PeerRights peer) {
    return record_claim([&](const RecordCall& wanted) { return call(wanted); }, own(), peer);
  }
  EmergencyClaim own() const { return {a.seen.name, {"db"}}; }
};

TEST_F(Emergency, ThePeerDoesNotGoOnAlone_AfterTheClaim) {
  kill(a);
  kill(b);
  ASSERT_TRUE(claim(PeerRights::kRespected));
  b.boot();
  b.is_running = true;
  write_alone(b);
  pass(60s);
  EXPECT_FALSE(b.got_yes);
  EXPECT_TRUE(b.last.report.is_barred && !b.last.report.is_listed("db"));
}

TEST_F(Emergency, OnlyAPersonOverrulesAPeerThatHasWrittenAlone) {
  kill(a);
  write_alone(b);
  ASSERT_TRUE(b.got_yes);
  kill(b);
  const RecordResult before = record;
  EXPECT_FALSE(judge_claim(record, own()).is_listed("db"));
  EXPECT_FALSE(claim(PeerRights::kRespected));
  EXPECT_EQ(record.record, before.record);
  EXPECT_TRUE(claim(PeerRights::kOverruled));
  EXPECT_EQ(record.record.owner_of(copy_right("db")), a.seen.name);
}

TEST_F(Emergency, APromiseCountsBesideASilentWitness_AndAnOlderRecordIsNoProof) {
  EmergencyClaim promised = own();
  promised.promises = {.promised = {{copy_right("db"), "token"}}, .revision = record.revision + 1};
  EXPECT_FALSE(judge_claim({.trouble = "silent"}, promised).is_listed("db"));
  EXPECT_EQ(judge_claim(record, promised).trouble, "rolled-back");
}

/// A second witness. `limit` is the number of calls after which the command dies.
struct Replacement : Guards {
  base::Result<void> hand_over_with(
      int limit, const std::function<void()>& between = [] {}) {
    const auto calling = [&](RecordResult& target) {
      return [&](const RecordCall& wanted) {
        if (--limit < 0) return RecordResult{.trouble = "silent"};
        between();
        std::swap(record, target);
        RecordResult result = call(wanted);
        std::swap(record, target);
        return result;
      };
    };
    return hand_over(calling(record), calling(next), "y");
  }

  RecordResult next;
};

TEST_F(Replacement, TheGuardsUseTheOldRecord_UntilItNamesItsSuccessor) {
  EXPECT_FALSE(hand_over_with(2));
  kill(a);
  pass(7s);
  EXPECT_TRUE(b.got_yes && b.last.successor.empty());
}

TEST_F(Replacement, TheSurvivorFollows_AndNobodyUsesTheOldRecord) {
  ASSERT_TRUE(hand_over_with(3));
  kill(a);
  pass(2s);
  EXPECT_EQ(b.last.successor, "y");
  EXPECT_FALSE(b.is_sole());
  b.seen.id = "y";
  record = next;
  pass(8s);
  EXPECT_TRUE(b.got_yes);
}

TEST_F(Replacement, ARightThatIsTakenMeanwhile_IsInTheNewRecord) {
  int calls = 0;
  ASSERT_TRUE(hand_over_with(10, [&] {
    if (++calls == 3) write_alone(a);
  }));
  EXPECT_EQ(next.record.owner_of("current:db"), "a");
}

}  // namespace
}  // namespace systole::witness
