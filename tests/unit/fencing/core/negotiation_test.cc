#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using testing::IsEmpty;
using testing::SizeIs;

/// The parameter is the seed, which decides the order of deliveries.
class ProtocolLevels : public testing::TestWithParam<int> {
 protected:
  void add(unsigned node, base::ProtocolRange protocol) {
    cluster_.start(node, make_configuration(5, {make_device("f", "n1 n2 n3 n4 n5")}));
    cluster_.state(node).self.protocol = protocol;
  }
  /// Starts a fencer in a quorate partition and lets it settle.
  void join(unsigned node, base::ProtocolRange protocol) {
    add(node, protocol);
    cluster_.post(node, QuorumChanged{.quorate = true, .members = {}});
    cluster_.run();
  }
  base::ProtocolLevel level(unsigned node) {
    const auto& choice = cluster_.state(node).negotiation.choice;
    return cluster_.state(node).sync.complete && choice ? choice->level : 0;
  }
  /// The simulated clock moves only by the agent's run time if nobody waits for a timeout.
  void expect_fencing_without_timeouts(unsigned from) {
    cluster_.fence(from, "n5", Action::kOff);
    cluster_.run();
    ASSERT_THAT(cluster_.replies, SizeIs(1));
    EXPECT_TRUE(cluster_.replies[0].entry.result.ok());
    EXPECT_EQ(cluster_.now, AgentBehaviour().duration);
  }

  FakeCluster cluster_{static_cast<std::uint64_t>(GetParam())};
};

TEST_P(ProtocolLevels, HighestCommonLevelIsUsed_AsMembersJoinAndLeave) {
  join(1, {1, 2});
  join(2, {1, 2});
  EXPECT_EQ(level(1), 2U);
  join(3, {1, 1});
  for (const unsigned node : {1U, 2U, 3U}) EXPECT_EQ(level(node), 1U);
  cluster_.crash(3);
  cluster_.run();
  EXPECT_EQ(level(1), 2U);
  join(4, {2, 2});
  for (const unsigned node : {1U, 2U, 4U}) EXPECT_EQ(level(node), 2U);
  expect_fencing_without_timeouts(4);
}

TEST_P(ProtocolLevels, NewerFencerStaysOut_AndItsRequestIsNotExecuted) {
  join(1, {1, 1});
  add(2, {2, 2});
  cluster_.fence(2, "n1", Action::kOff);
  cluster_.run();
  EXPECT_FALSE(cluster_.up(2));
  EXPECT_THAT(cluster_.runs, IsEmpty());
  EXPECT_EQ(level(1), 1U);
  expect_fencing_without_timeouts(1);
}

TEST_P(ProtocolLevels, OlderFencerStaysOut_AndItsRequestIsNotExecuted) {
  join(2, {2, 2});
  join(3, {1, 2});
  add(1, {1, 1});
  cluster_.fence(1, "n2", Action::kOff);
  cluster_.run();
  EXPECT_FALSE(cluster_.up(1));
  join(4, {1, 2});
  EXPECT_THAT(cluster_.runs, IsEmpty());
  for (const unsigned node : {2U, 3U, 4U}) EXPECT_EQ(level(node), 2U);
  expect_fencing_without_timeouts(3);
}

TEST_P(ProtocolLevels, HistoryIsKept_WhenAMergeExcludesTheMemberThatSendsIt) {
  join(1, {2, 2});
  join(2, {1, 2});
  cluster_.fence(2, "n5", Action::kOff);
  cluster_.run();
  add(3, {1, 1});
  add(4, {1, 1});
  for (const unsigned node : {3U, 4U}) cluster_.state(node).negotiation.incumbent = true;
  cluster_.run();
  EXPECT_FALSE(cluster_.up(1));
  for (const unsigned node : {2U, 3U, 4U}) {
    EXPECT_EQ(level(node), 1U);
    EXPECT_THAT(cluster_.state(node).history.entries(), SizeIs(1));
  }
}

TEST_P(ProtocolLevels, OnlyTheHungFencerIsLeftOut_WhileOthersWaitForItsOffer) {
  for (const unsigned node : {1U, 2U, 3U}) join(node, {2, 2});
  cluster_.hanging = {2};
  cluster_.on_left_out = [](unsigned node) { ADD_FAILURE() << node; };
  join(4, {2, 2});
  for (const unsigned node : {1U, 3U, 4U}) {
    EXPECT_EQ(level(node), 2U);
    EXPECT_THAT(cluster_.state(node).sync.members, SizeIs(3));
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, ProtocolLevels, testing::Range(1, 21));

}  // namespace
}  // namespace systole::fencing::test
