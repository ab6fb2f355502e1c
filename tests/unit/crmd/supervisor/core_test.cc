#include "crmd/supervisor/core.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <vector>

#include "tests/unit/crmd/supervisor/scripted_node.h"

namespace systole::supervisor {
namespace {

TEST(Start, StartsAll_AndIsRunningWhenAllAnswer) {
  Node node;
  node.silent = {Child::kController};
  node.start();
  node.pass(Milliseconds(5000));
  EXPECT_TRUE(node.all_running());
  EXPECT_THAT(node.phases, testing::ElementsAre(Phase::kStartingDaemons));
  node.silent.clear();
  node.pass(Milliseconds(1000));
  EXPECT_THAT(node.phases, testing::ElementsAre(Phase::kStartingDaemons, Phase::kRunning));
}

TEST(Start, AdoptsWhatRuns) {
  Node node;
  node.found = {{Child::kExecutor, 7}, {Child::kController, 8}};
  node.start();
  node.pass(Milliseconds(100));
  EXPECT_EQ(node.running[Child::kExecutor], 7);
  EXPECT_EQ(node.spawns[Child::kExecutor], 0);
  EXPECT_EQ(node.spawns[Child::kFencer], 1);
  EXPECT_EQ(node.phases.back(), Phase::kRunning);
}

TEST(Restart, AdoptedChildIsReplaced_WhenItEnds) {
  Node node;
  node.found = {{Child::kExecutor, 7}};
  node.start();
  node.pass(Milliseconds(100));
  node.end(Child::kExecutor, {});
  EXPECT_EQ(node.spawns[Child::kExecutor], 1);
}

TEST(Restart, KilledChildIsBackAtOnce_AndTheOthersAreLeftAlone) {
  for (const Child child : kChildren) {
    Node node;
    node.start();
    node.pass(Milliseconds(60000));
    node.end(child, kKilled);
    EXPECT_TRUE(node.all_running()) << traits(child).name;
    for (const Child each : kChildren) EXPECT_EQ(node.spawns[each], each == child ? 2 : 1);
    EXPECT_TRUE(node.signals.empty());
    EXPECT_EQ(node.phases.back(), Phase::kRunning);
  }
}

TEST(Restart, ChildThatKeepsFailingIsSlowedDown_ButNeverGivenUp) {
  Node node;
  node.start();
  node.pass(Milliseconds(100));
  for (int i = 0; i < 60000 / 50; ++i) {
    if (node.running.contains(Child::kFencer)) node.end(Child::kFencer, exited(1));
    node.pass(Milliseconds(50));
  }
  EXPECT_GE(node.spawns[Child::kFencer], 15);
  EXPECT_LE(node.spawns[Child::kFencer], 25);
  node.pass(Milliseconds(20000));
  EXPECT_TRUE(node.all_running());
  node.end(Child::kFencer, exited(1));
  EXPECT_TRUE(node.all_running()) << "a long life clears the record";
}

TEST(Restart, ProgramThatCannotBeStartedIsTriedAgain) {
  Node node;
  node.cannot_spawn = {Child::kExecutor};
  node.start();
  node.pass(Milliseconds(3000));
  EXPECT_FALSE(node.running.contains(Child::kExecutor));
  node.cannot_spawn.clear();
  node.pass(Milliseconds(5000));
  EXPECT_TRUE(node.all_running());
}

TEST(ExitCode, FatalStopsEverything_AndIsPassedOn) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.end(Child::kFencer, exited(100));
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kController, SIGTERM),
                                                 testing::Pair(Child::kExecutor, SIGTERM)));
  EXPECT_EQ(node.exit_code, 100);
  EXPECT_EQ(node.spawns[Child::kFencer], 1);
}

TEST(ExitCode, FatalEndThatNobodySaw_StopsWhatStillRuns) {
  Core core({});
  core.step(event::Started{}, Milliseconds(0));
  core.step(event::NotFound{.child = Child::kController, .stay_down = true}, Milliseconds(1));
  core.step(event::NotFound{Child::kFencer}, Milliseconds(1));
  bool told = false;
  for (const Effect& effect : core.step(event::Found{Child::kExecutor, 5}, Milliseconds(1))) {
    EXPECT_FALSE(std::holds_alternative<effect::Spawn>(effect));
    if (const auto* signal = std::get_if<effect::Signal>(&effect)) told = signal->pid == 5;
  }
  EXPECT_TRUE(told);
  int code = 0;
  core.step(event::Ended{Child::kExecutor, 5, exited(0)}, Milliseconds(2));
  for (const Effect& effect : core.step(event::ResourcesChecked{false}, Milliseconds(2))) {
    if (const auto* exit = std::get_if<effect::Exit>(&effect)) code = exit->code;
  }
  EXPECT_EQ(code, 100);
}

TEST(ExitCode, PanicResetsTheNode) {
  Node node;
  node.start();
  node.pass(Milliseconds(100));
  node.end(Child::kController, exited(101));
  EXPECT_EQ(node.panics, 1);
}

TEST(ExitCode, AnyFailureResetsTheNode_WhenFailingFast) {
  Node node({.fail_fast = true, .wait_for_sbd = false});
  node.start();
  node.pass(Milliseconds(100));
  node.end(Child::kExecutor, kKilled);
  EXPECT_EQ(node.panics, 1);
}

TEST(Idle, ChecksAreRare) {
  Node node;
  node.start();
  node.pass(Milliseconds(1000));
  node.checks = 0;
  node.pass(Milliseconds(100000));
  EXPECT_LE(node.checks, 31);
}

TEST(Ping, IsAnsweredAfterAFreshLook) {
  Node node;
  node.start();
  node.pass(Milliseconds(8000));
  node.checks = 0;
  node.send(event::Pinged{PingToken(1)});
  EXPECT_EQ(node.checks, 3);
  node.send(event::Pinged{PingToken(2)});
  EXPECT_EQ(node.checks, 3) << "recent enough";
  EXPECT_THAT(node.pings, testing::ElementsAre(1, 2));
}

TEST(Ping, IsAnsweredWhileChildrenStart) {
  Node node;
  node.silent = {Child::kController};
  node.start();
  node.send(event::Pinged{PingToken(1)});
  EXPECT_THAT(node.pings, testing::ElementsAre(1));
}

TEST(Stop, GoesFromControllerToExecutor_OneAfterTheOther) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.obey_term = false;
  node.send(event::StopRequested{});
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kController, SIGTERM)));
  node.pass(Milliseconds(1800000));
  EXPECT_EQ(node.signals.size(), 1u) << "resources may take long to stop";
  node.end(Child::kController, exited(0));
  EXPECT_EQ(node.signals.back(), std::pair(Child::kFencer, SIGTERM));
  node.end(Child::kFencer, exited(0));
  EXPECT_EQ(node.signals.back(), std::pair(Child::kExecutor, SIGTERM));
  EXPECT_FALSE(node.exit_code);
  node.end(Child::kExecutor, exited(0));
  EXPECT_EQ(node.exit_code, 0);
  EXPECT_THAT(node.phases, testing::ElementsAre(Phase::kStartingDaemons, Phase::kRunning,
                                                Phase::kShuttingDown, Phase::kShutdownComplete));
}

TEST(Stop, ExecutorIsReplaced_WhileTheControllerStillNeedsIt) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.obey_term = false;
  node.send(event::StopRequested{});
  node.end(Child::kExecutor, kKilled);
  EXPECT_TRUE(node.running.contains(Child::kExecutor));
}

TEST(Stop, ControllerThatCrashesInsteadIsStartedToTryAgain) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.obey_term = false;
  node.send(event::StopRequested{});
  node.end(Child::kController, kKilled);
  ASSERT_TRUE(node.running.contains(Child::kController));
  node.pass(Milliseconds(100));
  EXPECT_EQ(node.signals.size(), 2u) << "told to stop again once ready";
  node.end(Child::kController, exited(0));
  EXPECT_EQ(node.signals.back(), std::pair(Child::kFencer, SIGTERM));
}

TEST(Stop, ControllerThatIsStartedToTryAgainHasAMinuteToGetReady) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.obey_term = false;
  node.send(event::StopRequested{});
  node.silent = {Child::kController};
  node.end(Child::kController, kKilled);
  node.signals.clear();
  node.pass(Milliseconds(50000));
  EXPECT_TRUE(node.signals.empty());
  node.pass(Milliseconds(20000));
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kController, SIGTERM)));
}

TEST(Stop, ControllerThatPausesBeforeItsStartHasAMinuteToGetReady) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.silent = {Child::kController};
  for (int i = 0; i < 5; ++i) {
    if (node.running.contains(Child::kController)) node.end(Child::kController, exited(1));
    if (i < 4) node.pass(Milliseconds(2000));
  }
  ASSERT_FALSE(node.running.contains(Child::kController));
  node.send(event::StopRequested{});
  node.pass(Milliseconds(70000));
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kController, SIGTERM)));
}

TEST(Stop, ChildrenThatKeepFailingDoNotGiveTheControllerMoreTime) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.obey_term = false;
  node.silent = {Child::kController};
  node.end(Child::kController, kKilled);
  node.send(event::StopRequested{});
  for (int i = 0; i < 70; ++i) {
    if (node.running.contains(Child::kExecutor)) node.end(Child::kExecutor, exited(1));
    node.pass(Milliseconds(1000));
  }
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kController, SIGTERM)));
}

TEST(Stop, ControllerThatCanOnlyCrashDoesNotHoldItUpForEver) {
  Node node;
  node.start();
  node.pass(Milliseconds(20000));
  node.silent = {Child::kController};
  node.send(event::StopRequested{});
  for (int i = 0; i < 100 && !node.exit_code; ++i) {
    if (node.running.contains(Child::kController)) node.end(Child::kController, exited(1));
    node.pass(Milliseconds(5000));
  }
  EXPECT_EQ(node.exit_code, 0);
}

TEST(Stop, WorksBeforeAnythingIsReady) {
  Node node;
  for (const Child child : kChildren) node.silent.insert(child);
  node.start();
  node.send(event::StopRequested{});
  node.pass(Milliseconds(1000000));
  EXPECT_FALSE(node.exit_code) << "the controller alone may take its time";
  node.end(Child::kController, exited(0));
  node.pass(Milliseconds(100000));
  EXPECT_EQ(node.exit_code, 0) << "fencer and executor were killed at their limit";
}

TEST(Stop, WaitsForAChildThatIsBeingLookedFor) {
  Core core({});
  core.step(event::Started{}, Milliseconds(0));
  for (const Effect& effect : core.step(event::StopRequested{}, Milliseconds(1))) {
    EXPECT_FALSE(std::holds_alternative<effect::Exit>(effect));
  }
  core.step(event::NotFound{Child::kController}, Milliseconds(2));
  core.step(event::NotFound{Child::kFencer}, Milliseconds(2));
  bool told = false;
  for (const Effect& effect : core.step(event::Found{Child::kExecutor, 5}, Milliseconds(3))) {
    if (const auto* signal = std::get_if<effect::Signal>(&effect)) told = signal->pid == 5;
  }
  EXPECT_TRUE(told);
}

TEST(Sbd, NothingIsStartedBeforeItsFirstPing) {
  Node node({.fail_fast = false, .wait_for_sbd = true});
  node.start();
  node.send(event::Pinged{PingToken(1), false});
  node.pass(Milliseconds(100000));
  EXPECT_TRUE(node.running.empty());
  EXPECT_THAT(node.pings, testing::ElementsAre(1));
  node.send(event::Pinged{PingToken(2), true});
  node.pass(Milliseconds(1000));
  EXPECT_TRUE(node.all_running());
  EXPECT_THAT(node.phases,
              testing::ElementsAre(Phase::kWaitForPing, Phase::kStartingDaemons, Phase::kRunning));
}

TEST(Sbd, StopWorksBeforeItsFirstPing) {
  Node node({.fail_fast = false, .wait_for_sbd = true});
  node.start();
  node.send(event::StopRequested{});
  EXPECT_EQ(node.exit_code, 0);
}

TEST(Sbd, IsToldOfTheGoodEnd) {
  Node node;
  node.start();
  node.pass(Milliseconds(1000));
  node.send(event::Pinged{PingToken(1), true});
  node.send(event::StopRequested{});
  node.pass(Milliseconds(1000));
  EXPECT_TRUE(node.running.empty());
  EXPECT_FALSE(node.exit_code);
  node.send(event::Pinged{PingToken(2), true});
  EXPECT_EQ(node.pings.back(), 2u);
  node.send(event::SbdLeft{});
  EXPECT_EQ(node.exit_code, 0);
}

bool reported_complete(const Node& node) {
  return testing::Value(node.phases, testing::Contains(Phase::kShutdownComplete));
}

/// Starts a node that sbd watches. Its controller then ends only when the test says so.
void start_watched(Node& node) {
  node.start();
  node.pass(Milliseconds(1000));
  node.send(event::Pinged{PingToken(1), true});
  node.obey_term = false;
}

TEST(Sbd, NodeIsReset_HoweverTheControllerEndsWithActiveResources) {
  for (const ExitStatus status : {exited(0), exited(1), exited(100), kKilled, ExitStatus{}}) {
    Node node;
    start_watched(node);
    node.resources_active = true;
    node.send(event::StopRequested{});
    while (node.running.contains(Child::kController)) {
      node.end(Child::kController, status);
      node.pass(Milliseconds(10000));
    }
    node.pass(Milliseconds(100000));
    EXPECT_FALSE(reported_complete(node)) << describe(status);
    EXPECT_EQ(node.panics, 1) << describe(status);
  }
}

TEST(Sbd, NodeWithoutResourcesStaysDown_WithoutAReset) {
  Node node({.sbd_active = true});
  start_watched(node);
  node.obey_term = true;
  node.end(Child::kController, exited(100));
  EXPECT_TRUE(reported_complete(node));
  EXPECT_EQ(node.panics, 0);
  node.send(event::SbdLeft{});
  EXPECT_EQ(node.exit_code, 100);
}

TEST(Sbd, IsAwaitedAtTheEnd_OnlyIfItPolls) {
  for (const bool polls : {false, true}) {
    Node node;
    start_watched(node);
    if (polls) node.send(event::Pinged{PingToken(2), true});
    node.obey_term = true;
    node.end(Child::kController, exited(100));
    node.pass(Milliseconds(100000));
    EXPECT_EQ(node.exit_code.has_value(), !polls);
  }
}

TEST(Sbd, InheritedResourcesAreStopped_WhenTheStopComesBeforeTheFirstPing) {
  Node node({.wait_for_sbd = true, .sbd_active = true});
  node.resources_active = true;
  node.obey_term = false;
  node.start();
  node.send(event::StopRequested{});
  EXPECT_TRUE(node.all_running());
  EXPECT_TRUE(node.signals.empty()) << "the controller has to join the cluster first";
  node.pass(Milliseconds(1000));
  EXPECT_THAT(node.signals, testing::ElementsAre(testing::Pair(Child::kController, SIGTERM)));
  node.resources_active = false;
  node.obey_term = true;
  node.end(Child::kController, exited(0));
  EXPECT_TRUE(reported_complete(node));
  EXPECT_EQ(node.panics, 0);
}

TEST(Sbd, WithoutItActiveResourcesCauseNoReset) {
  Node node;
  node.start();
  node.pass(Milliseconds(1000));
  node.resources_active = true;
  node.end(Child::kController, exited(100));
  EXPECT_FALSE(reported_complete(node));
  EXPECT_EQ(node.panics, 0);
  EXPECT_EQ(node.exit_code, 100);
}

TEST(Cluster, LossEndsTheSupervisorAlone) {
  Node node;
  node.start();
  node.pass(Milliseconds(1000));
  node.send(event::ClusterLost{});
  EXPECT_EQ(node.exit_code, 102);
  EXPECT_TRUE(node.signals.empty());
}

}  // namespace
}  // namespace systole::supervisor
