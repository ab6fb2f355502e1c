// Seeds that the tests run each time; `systole-sim` runs as many as one likes.
#include <gtest/gtest.h>

#include "tests/simulation/blueprint.h"
#include "tests/simulation/cluster.h"
#include "tests/simulation/world.h"

namespace systole::simulation {
namespace {

/// Returns the sums of the counts that the tests look at.
Verdict run_seeds(Options options, std::uint64_t seeds) {
  Verdict sum;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    const Verdict verdict = simulate(options);
    EXPECT_EQ(verdict.violation.value_or(""), "");
    EXPECT_GT(verdict.plans, 0U);
    sum.acknowledged += verdict.acknowledged;
    sum.fencings += verdict.fencings;
    for (const auto& [name, count] : verdict.witness) sum.witness[name] += count;
    ++options.seed;
  }
  return sum;
}

bool draws_a_dimension(const Options& options) {
  World world(options.seed, false);
  return !draw_blueprint(options, world.random(), world.extra()).dimensions.empty();
}

TEST(Simulation, KeepsItsPromises_RandomClusters) {
  const Verdict sum = run_seeds({.seed = 1}, 16);
  // The clusters must do something worth judging.
  EXPECT_GT(sum.acknowledged, 30U);
  EXPECT_GT(sum.fencings, 5U);
}

TEST(Simulation, LeavesHealthyResourcesAlone_UnderAConstantFault) {
  run_seeds({.seed = 1, .constant_fault = true}, 2);
}

TEST(Simulation, HealsWithoutACleanup_WithTheRetryPolicy) {
  run_seeds({.seed = 1, .retries = true}, 3);
}

TEST(Simulation, KeepsItsPromises_WithRemoteNodes) {
  run_seeds({.seed = 4000, .nodes = 3, .remotes = 2}, 3);
}

TEST(Simulation, KeepsItsPromises_WithNothingButWatchdogs) {
  run_seeds({.seed = 5000, .nodes = 3, .watchdogs = true}, 4);
}

TEST(Simulation, KeepsItsPromises_TwoNodesInEveryQuorumMode) {
  for (const QuorumMode mode : {QuorumMode::kTwoNode, QuorumMode::kTwoNodeNoWait,
                                QuorumMode::kDevice, QuorumMode::kWeighted}) {
    run_seeds({.seed = 6000, .nodes = 2, .quorum = mode}, 3);
  }
}

TEST(Simulation, OneOfTwoNodesSurvives_TheyLoseContact) {
  EXPECT_GT(run_seeds({.seed = 6500, .splits = true}, 3).fencings, 0U);
}

TEST(Simulation, TheNamedNodeWins_DevicesAreSlowSilentLimitedOrWrong) {
  EXPECT_GT(run_seeds({.seed = 6600, .splits = true, .devices = true}, 3).fencings, 0U);
}

TEST(Simulation, LosesNoWriteAndRecovers_WithAWitness) {
  Verdict sum = run_seeds({.seed = 1, .witness = true}, 10);
  EXPECT_GT(sum.witness["takeovers"], 0U);
  EXPECT_GT(sum.witness["holds"], 0U);
}

TEST(Simulation, KeepsItsPromises_LargerClustersInEveryQuorumMode) {
  run_seeds({.seed = 7000, .nodes = 4, .quorum = QuorumMode::kTieBreaker}, 1);
  run_seeds({.seed = 7100, .nodes = 4, .quorum = QuorumMode::kLastManStanding}, 1);
  run_seeds({.seed = 7200, .nodes = 3, .quorum = QuorumMode::kLoweredVotes}, 2);
}

TEST(Simulation, KeepsItsPromises_ManyMigrations) {
  run_seeds({.seed = 8000, .nodes = 3, .with = {Dimension::kMigrations}}, 3);
}

TEST(Simulation, KeepsItsPromises_InEveryDimension) {
  for (std::size_t i = 0; i < kDimensionNames.size(); ++i) {
    run_seeds({.seed = 9000 + 10 * i, .basic = true, .with = {static_cast<Dimension>(i)}}, 1);
  }
}

TEST(Simulation, RunsTheBasicCluster_SeedDrawsNoDimension) {
  Options options{.nodes = 2, .faulty = std::chrono::seconds(3)};
  while (draws_a_dimension(options)) ++options.seed;
  const Verdict drawn = simulate(options);
  ASSERT_TRUE(drawn.dimensions.empty());
  options.basic = true;
  EXPECT_EQ(simulate(options).fingerprint, drawn.fingerprint);
}

TEST(Simulation, RepeatsBitForBit_TheSameSeed) {
  const Verdict first = simulate({.seed = 7, .nodes = 3});
  EXPECT_EQ(first.fingerprint, simulate({.seed = 7, .nodes = 3}).fingerprint);
  EXPECT_NE(first.fingerprint, simulate({.seed = 8, .nodes = 3}).fingerprint);
}

}  // namespace
}  // namespace systole::simulation
