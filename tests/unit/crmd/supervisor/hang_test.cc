// How the supervisor tells a hung daemon from a slow one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include "tests/unit/crmd/supervisor/scripted_node.h"

namespace systole::supervisor {
namespace {

TEST(Hang, ChildThatDoesNotAnswerIsKilledAndReplaced) {
  Node node;
  node.start();
  node.pass(Milliseconds(1000));
  node.silent = {Child::kExecutor};
  node.pass(Milliseconds(13000));
  EXPECT_TRUE(node.signals.empty());
  node.pass(Milliseconds(3000));
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kExecutor, SIGKILL)));
  EXPECT_EQ(node.spawns[Child::kExecutor], 2);
}

using ThreadState = base::ThreadActivity::State;

/// After how many seconds a silent controller is killed; 1000 if it is not.
int seconds_until_kill(ThreadState state, int milliseconds_run_per_check) {
  Node node;
  node.start();
  node.pass(Milliseconds(10000));
  node.silent = {Child::kController};
  node.activity.state = state;
  node.runs_per_check = Milliseconds(milliseconds_run_per_check);
  int passed = 0;
  for (; passed < 1000 && node.signals.empty(); ++passed) node.pass(Milliseconds(1000));
  return passed;
}

TEST(Hang, PatienceDependsOnWhatTheProcessDoes) {
  EXPECT_EQ(seconds_until_kill(ThreadState::kAsleep, 0), 5);
  EXPECT_EQ(seconds_until_kill(ThreadState::kUninterruptible, 0), 20);
  EXPECT_EQ(seconds_until_kill(ThreadState::kRunnable, 1000), 16) << "an endless loop";
  EXPECT_EQ(seconds_until_kill(ThreadState::kRunnable, 0), 301) << "starved";
  EXPECT_EQ(seconds_until_kill(ThreadState::kAsleep, 1), 301) << "waits for descriptors";
  EXPECT_EQ(seconds_until_kill(ThreadState::kUnknown, 0), 1000);
}

TEST(Hang, BusyChildIsSpared_AsLongAsItAnswersLate) {
  Node node;
  node.start();
  node.pass(Milliseconds(1000));
  node.silent = {Child::kController};
  node.runs_per_check = Milliseconds(1000);
  for (int i = 0; i < 50; ++i) {
    node.pass(Milliseconds(20000));
    node.send(event::Answered{Child::kController});
  }
  EXPECT_TRUE(node.signals.empty());
}

TEST(Hang, KillsAreRecordedWithTheirCause) {
  Node node;
  node.start();
  node.pass(Milliseconds(1000));
  node.end(Child::kController, exited(1));
  node.end(Child::kFencer, kKilled);
  node.silent = {Child::kExecutor};
  node.pass(Milliseconds(16000));
  EXPECT_THAT(node.recorded_kills, testing::ElementsAre(testing::Pair(Child::kFencer, false),
                                                        testing::Pair(Child::kExecutor, true)));
}

TEST(Hang, SlowStartIsNoHang) {
  Node node;
  node.silent = {Child::kController};
  node.start();
  node.pass(Milliseconds(300000));
  EXPECT_TRUE(node.signals.empty());
}

TEST(Hang, StartsHaveAnEnd_WhereNothingIsWaitedFor) {
  Node node;
  node.silent = {Child::kExecutor, Child::kFencer};
  node.start();
  node.pass(Milliseconds(50000));
  EXPECT_TRUE(node.signals.empty());
  node.pass(Milliseconds(20000));
  EXPECT_THAT(node.signals, testing::UnorderedElementsAre(testing::Pair(Child::kExecutor, SIGKILL),
                                                          testing::Pair(Child::kFencer, SIGKILL)));
}

TEST(Hang, AdoptedChildThatNeverAnswersIsReplaced) {
  Node node;
  node.found = {{Child::kController, 7}};
  node.silent = {Child::kController};
  node.start();
  node.pass(Milliseconds(300000));
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kController, SIGKILL)));
  EXPECT_EQ(node.spawns[Child::kController], 1);
}

}  // namespace
}  // namespace systole::supervisor
