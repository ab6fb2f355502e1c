#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using std::chrono::seconds;

/// Two nodes with a witness. The guard of node 1 says yes from the seventh second.
struct WithWitness : testing::Test {
  void start(WitnessUse use, std::vector<Device> devices = {}) {
    Configuration configuration = make_configuration(2, std::move(devices));
    configuration.witness = use;
    cluster.client = "pacemaker-controld.1";
    cluster.guard_agrees = [this](unsigned node) { return node == 1 && cluster.now >= seconds(7); };
    cluster.behave = [this](unsigned, const RunAgent& run) {
      if (changes_power(run.action)) shots.push_back(cluster.now / seconds(1));
      return AgentBehaviour{.duration = changes_power(run.action) ? seconds(8) : milliseconds(100)};
    };
    cluster.check = [this] {
      if (cluster.replies.empty()) answered_at = cluster.now / seconds(1);
    };
    for (const unsigned node : {1U, 2U}) cluster.start(node, configuration);
    cluster.run();
  }

  ActionResult split_and_fence_from(unsigned node) {
    cluster.partition({{1}, {2}});
    cluster.post(node, QuorumChanged{true, true, {NodeNumber(node)}});
    cluster.later(node, milliseconds(1), [this, node] {
      cluster.fence(node, name_of(3 - node), Action::kReboot, {.lost_contact = true});
    });
    cluster.run();
    return cluster.replies.at(0).entry.result;
  }

  FakeCluster cluster{1};
  std::vector<std::int64_t> shots;
  std::int64_t answered_at = 0;
};

TEST_F(WithWitness, FencesWithoutADevice) {
  start(WitnessUse::kFences);
  EXPECT_TRUE(split_and_fence_from(1).ok());
  EXPECT_EQ(answered_at, 7);
}

TEST_F(WithWitness, SaysWhyTheLoserCannotFence) {
  start(WitnessUse::kFences);
  EXPECT_EQ(split_and_fence_from(2).reason, "the witness cannot fence n1: it is silent");
}

TEST_F(WithWitness, CancelsAtARejoin) {
  start(WitnessUse::kFences);
  cluster.later(1, seconds(5), [this] { cluster.partition({{1, 2}}); });
  EXPECT_EQ(split_and_fence_from(1).status, ExecutionStatus::kCancelled);
  EXPECT_TRUE(cluster.up(2));
}

TEST_F(WithWitness, CancelsToo_TheResultCrossesTheRejoin) {
  start(WitnessUse::kFences);
  cluster.later(1, seconds(5), [this] {
    cluster.partition({{1, 2}});
    cluster.give(1, GuardAnswered{cluster.state(1).operations.at(0).entry.id, true, true});
  });
  EXPECT_EQ(split_and_fence_from(1).status, ExecutionStatus::kCancelled);
}

TEST_F(WithWitness, ResetsThePeerInTheBackground) {
  start(WitnessUse::kFences, {make_device("f", "n1 n2")});
  EXPECT_TRUE(split_and_fence_from(1).ok());
  EXPECT_EQ(answered_at, 7);
  EXPECT_THAT(shots, testing::ElementsAre(7));
  EXPECT_FALSE(cluster.up(2));
}

TEST_F(WithWitness, WaitsForTheDevice_AResourceIsNotCovered) {
  start(WitnessUse::kChoosesWinner, {make_device("f", "n1 n2")});
  EXPECT_TRUE(split_and_fence_from(1).ok());
  EXPECT_EQ(answered_at, 15);
}

TEST_F(WithWitness, Fails_AResourceIsNotCoveredAndThereIsNoDevice) {
  start(WitnessUse::kChoosesWinner);
  EXPECT_EQ(split_and_fence_from(1).status, ExecutionStatus::kNoFenceDevice);
}

TEST_F(WithWitness, ResetsAHungHolder_InALateTurn) {
  start(WitnessUse::kFences, {make_device("f", "n1 n2")});
  EXPECT_TRUE(split_and_fence_from(2).ok());
  EXPECT_THAT(shots, testing::ElementsAre(testing::Gt(45)));
}

TEST_F(WithWitness, TellsAMemberToResetItself_AlsoAtItsOwnRequest) {
  start(WitnessUse::kFences);
  cluster.fence(2, "n2", Action::kReboot);
  cluster.run();
  EXPECT_FALSE(cluster.up(2));
  ASSERT_EQ(cluster.notices.size(), 1U);
  EXPECT_TRUE(cluster.notices.front().result.ok());
}

}  // namespace
}  // namespace systole::fencing::test
