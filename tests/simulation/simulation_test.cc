// Seeds that the tests run each time; `systole-sim` runs as many as one likes.
#include <gtest/gtest.h>

#include "tests/simulation/cluster.h"

namespace systole::simulation {
namespace {

void run_seeds(Options options, std::uint64_t seeds) {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    const Verdict verdict = Cluster(options).run();
    EXPECT_FALSE(verdict.violation) << *verdict.violation;
    EXPECT_GT(verdict.plans, 0U);
    ++options.seed;
  }
}

TEST(Simulation, KeepsItsPromises_ThreeNodesWithThePolicyEngine) {
  run_seeds({.seed = 1000, .nodes = 3}, 12);
}

TEST(Simulation, KeepsItsPromises_FiveNodesWithThePolicyEngine) {
  run_seeds({.seed = 2000, .nodes = 5}, 4);
}

TEST(Simulation, KeepsItsPromises_WithRemoteNodes) {
  run_seeds({.seed = 4000, .nodes = 3, .remotes = 2}, 6);
}

TEST(Simulation, KeepsItsPromises_WithNothingButWatchdogs) {
  run_seeds({.seed = 5000, .nodes = 3, .watchdogs = true}, 8);
  run_seeds({.seed = 5100, .nodes = 5, .watchdogs = true}, 3);
}

TEST(Simulation, KeepsItsPromises_ThreeNodesWithTheSimplePlanner) {
  run_seeds({.seed = 3000, .nodes = 3, .engine = false}, 12);
}

TEST(Simulation, KeepsItsPromises_TwoNodesInEveryQuorumMode) {
  for (const QuorumMode mode : {QuorumMode::kTwoNode, QuorumMode::kTwoNodeNoWait,
                                QuorumMode::kDevice, QuorumMode::kWeighted}) {
    run_seeds({.seed = 6000, .nodes = 2, .quorum = mode}, 6);
  }
}

TEST(Simulation, KeepsItsPromises_LargerClustersInEveryQuorumMode) {
  run_seeds({.seed = 7000, .nodes = 4, .quorum = QuorumMode::kTieBreaker}, 3);
  run_seeds({.seed = 7100, .nodes = 4, .quorum = QuorumMode::kLastManStanding}, 3);
  run_seeds({.seed = 7200, .nodes = 3, .quorum = QuorumMode::kLoweredVotes}, 3);
}

TEST(Simulation, KeepsItsPromises_MixedProtocolLevels) {
  run_seeds({.seed = 8000, .nodes = 3, .protocol = Protocol::kMixed}, 4);
}

/// The checks must be able to fail: level 1 ranks configurations by generation, as release 1 does.
TEST(Simulation, FindsTheLoss_TwoNodesRankConfigurationsAtLevelOne) {
  std::optional<std::string> violation;
  for (std::uint64_t seed = 1; seed <= 100 && !violation; ++seed) {
    const Options options{
        .seed = seed, .nodes = 2, .quorum = QuorumMode::kDevice, .protocol = Protocol::kLevelOne};
    violation = Cluster(options).run().violation;
  }
  ASSERT_TRUE(violation);
  EXPECT_NE(violation->find("was replaced by its ancestor"), std::string::npos) << *violation;
}

TEST(Simulation, RepeatsBitForBit_TheSameSeed) {
  const Options options{.seed = 7, .nodes = 3};
  const Verdict first = Cluster(options).run();
  const Verdict second = Cluster(options).run();
  EXPECT_EQ(first.fingerprint, second.fingerprint);
  const Options other{.seed = 8, .nodes = 3};
  EXPECT_NE(first.fingerprint, Cluster(other).run().fingerprint);
}

/// A quiet cluster must do something worth judging: resources run, changes are promised.
TEST(Simulation, AcknowledgesChangesAndFences_OverManySeeds) {
  std::uint64_t acknowledged = 0;
  std::uint64_t fencings = 0;
  for (std::uint64_t seed = 500; seed < 506; ++seed) {
    const Verdict verdict = Cluster({.seed = seed, .nodes = 3}).run();
    acknowledged += verdict.acknowledged;
    fencings += verdict.fencings;
  }
  EXPECT_GT(acknowledged, 10U);
  EXPECT_GT(fencings, 5U);
}

}  // namespace
}  // namespace systole::simulation
