// The seeds that have ever failed. A change to the simulator or to the product changes what a seed
// does, so most of these bugs have a unit test as well. The default run has only QuickRegression.
#include <gtest/gtest.h>

#include <initializer_list>

#include "tests/simulation/cluster.h"

namespace systole::simulation {
namespace {

/// These seeds failed without any dimension.
void expect_no_violation(Options options) {
  options.basic = true;
  const Verdict verdict = simulate(options);
  EXPECT_EQ(verdict.violation.value_or(""), "");
  EXPECT_GT(verdict.plans, 0U);
}

void replay(std::initializer_list<std::uint64_t> seeds) {
  for (const std::uint64_t seed : seeds) expect_no_violation({.seed = seed});
}

TEST(QuickRegression, MigrationFromAFencedSource_IsNotStartedTwice) {
  expect_no_violation({.seed = 39, .resources = 7});
}

TEST(QuickRegression, UnfinishedMigrationToARemoteNode_IsNotStartedTwice) {
  replay({290});
}

TEST(QuickRegression, ReloadOfThePromotedInstance_DoesNotPromoteASecondOne) {
  replay({741});
}

TEST(QuickRegression, WatchdogsWithLastManStanding_DoNotStartAResourceTwice) {
  replay({796});
}

TEST(QuickRegression, GapThatEndsWithASplit_BeginsNoLastingOutage) {
  EXPECT_EQ(simulate({.seed = 7421543, .splits = true, .devices = true}).violation.value_or(""),
            "");
}

TEST(QuickRegression, WishOfABannedService_MovesNoHealthyOne) {
  EXPECT_EQ(simulate({.seed = 35122226, .constant_fault = true}).violation.value_or(""), "");
}

TEST(SimulationRegression, ConstantFault_IsTriedEverywhereAndMovesNothingHealthy) {
  for (const std::uint64_t seed : {35121111, 35121342, 35121714, 35122062}) {
    EXPECT_EQ(simulate({.seed = seed, .constant_fault = true}).violation.value_or(""), "");
  }
}

TEST(SimulationRegression, FencingInAGap_ShortensNoOutage) {
  EXPECT_EQ(simulate({.seed = 55, .watchdogs = true}).violation.value_or(""), "");
}

TEST(SimulationRegression, Stop_WaitsForTheProbeOfADependent) {
  replay({1594, 3324, 5732, 7393, 8605, 8934, 52353});
}

TEST(SimulationRegression, Stop_WaitsForAProbeThatIsHeldItself) {
  replay({20083, 66340, 4022});
}

TEST(SimulationRegression, Stop_WaitsForTheFencingOfANodeThatWasDemotingADependent) {
  replay({69639});
}

TEST(SimulationRegression, Promotion_WaitsForTheProbeOfAnotherInstance) {
  replay({7706, 52174, 52433});
}

TEST(SimulationRegression, Start_WaitsForThePromotionThatFollowsARestart) {
  replay({5063, 7477, 54248});
}

TEST(SimulationRegression, Start_WaitsForTheStateOfAReconnectedRemoteNode) {
  replay({60306, 15184, 15563, 18103, 62787, 64153});
}

TEST(SimulationRegression, Migration_DoesNotReplaceARequiredRestart) {
  replay({1204, 50300});
}

TEST(SimulationRegression, MigrationThatAnOrderRulesOut_StopsOnItsTarget) {
  replay({59117});
}

TEST(SimulationRegression, MigrationInALoop_DoesNotBlockThePlan) {
  replay({80893, 81400});
}

TEST(SimulationRegression, MigrationFromANodeWithAWrongClock_IsNotStartedTwice) {
  replay({51889});
}

TEST(SimulationRegression, MigrationFromALostRemoteNode_IsFoundOnItsTarget) {
  replay({28512});
}

TEST(SimulationRegression, FailureOnARemoteNodeWithoutConnection_IsNoticed) {
  replay({11231, 10645, 13076, 53234, 53723});
}

TEST(SimulationRegression, RemoteNodeThatAnotherPartitionConnected_IsShownAsConnected) {
  replay({54716, 57344});
}

TEST(SimulationRegression, RemoteNodeThatWasNeverSeen_IsFencedOnce) {
  replay({56075});
}

TEST(SimulationRegression, OperationThroughALostNode_IsNotPlannedWithoutEnd) {
  replay({50311});
}

TEST(SimulationRegression, Notification_SurvivesARestartOfTheExecutor) {
  replay({19120, 8003, 19113, 63921, 66192});
}

TEST(SimulationRegression, ChangeWithoutQuorum_IsNotAcknowledgedForGood) {
  replay({10317});
}

TEST(SimulationRegression, MigrationToALostNode_IsNotStartedTwice) {
  replay({83778, 40296, 92049});
}

TEST(SimulationRegression, MigrationFromAClockThatWasAhead_DoesNotRestartWithoutEnd) {
  replay({3709, 24068});
}

TEST(SimulationRegression, MigrationAmongFaults_IsNotStartedTwice) {
  expect_no_violation({.seed = 92794, .with = {Dimension::kMigrations}});
}

TEST(SimulationRegression, MigrateFrom_DoesNotRunWithoutItsMigrateTo) {
  replay({56648});
}

TEST(SimulationRegression, Refresh_EndsAMonitorThatIsRunning) {
  replay({15179});
}

TEST(SimulationRegression, Refresh_EndsTheMonitorsOnARemoteNode) {
  replay({10066, 15668, 20424});
}

TEST(SimulationRegression, SeedsBeyondTheFirstHundredThousand_KeepThePromises) {
  replay({7000478, 7005671, 7007553, 7009112, 7017324, 7017930});
}

TEST(SimulationRegression, DcThatAdoptsAReplica_AddsTheEntriesOfItsMembers) {
  EXPECT_EQ(simulate({.seed = 167101728}).violation.value_or(""), "");
}

// In these, a check expected more than the cluster promises.

TEST(SimulationCheck, Liveness_DoesNotExpectAWatchdogToFenceABootedNode) {
  replay({1190});
}

TEST(SimulationCheck, Orders_AllowTheRestartOfACloneOnAnotherNode) {
  replay({56734});
}

TEST(SimulationCheck, Orders_AllowWhatTheDcCannotKnow) {
  replay({11376, 32034, 37202, 92885});
}

TEST(SimulationCheck, Notifications_AllowARemoteNodeToBeReconnected) {
  replay({53726});
}

TEST(SimulationCheck, Notifications_AllowARepeatedOneAfterAMerge) {
  replay({46089});
}

TEST(SimulationCheck, Notifications_AllowAMergeWhileTheFirstNodeIsDown) {
  EXPECT_EQ(simulate({.seed = 171857392}).violation.value_or(""), "");
}

TEST(SimulationCheck, OwedWork_MayBeLostWithTheStatus_IfALateResultMakesTheRecord) {
  for (const std::uint64_t seed : {127011845, 244689647, 257403114, 18359781}) {
    EXPECT_EQ(simulate({.seed = seed}).violation.value_or(""), "") << seed;
  }
}

TEST(SimulationCheck, Limits_AllowTwoQuorumsThatAnOperatorHasMade) {
  replay({51118});
}

TEST(SimulationCheck, Fencing_SparesAStoppedNodeWhoseProbeHasFailedInMaintenance) {
  EXPECT_EQ(simulate({.seed = 171849745}).violation.value_or(""), "");
}

TEST(SimulationCheck, Orders_AllowADependentWhoseProbeHasFailedOnANodeInMaintenance) {
  EXPECT_EQ(simulate({.seed = 188961745}).violation.value_or(""), "");
}

TEST(SimulationCheck, Healing_CleansUpAMachineThatItsConnectionHasHelpedToBan) {
  EXPECT_EQ(simulate({.seed = 55595105}).violation.value_or(""), "");
}

TEST(SimulationCheck, Coordinator_MayGiveWayToAHigherGenerationInAMinority) {
  EXPECT_EQ(simulate({.seed = 174365567}).violation.value_or(""), "");
}

TEST(SimulationCheck, Changes_MayLoseAgainstAMinorityWhoseClockIsAhead) {
  EXPECT_EQ(simulate({.seed = 246284699}).violation.value_or(""), "");
}

TEST(SimulationCheck, Edits_CreateNoPrimitiveWithoutAnAgent) {
  EXPECT_EQ(simulate({.seed = 183288916}).violation.value_or(""), "");
}

TEST(SimulationCheck, Notifications_AreNotExpectedForADeletedResource) {
  EXPECT_EQ(simulate({.seed = 183290168}).violation.value_or(""), "");
}

}  // namespace
}  // namespace systole::simulation
