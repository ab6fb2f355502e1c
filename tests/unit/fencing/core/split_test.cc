#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using std::chrono::seconds;

/// Two nodes under two_node, which have just lost contact.
class SplitPair {
 public:
  explicit SplitPair(const Configuration& configuration = with_turns({make_device("f", "n1 n2")})) {
    cluster.client = "pacemaker-controld.1";
    for (const unsigned node : {1U, 2U}) cluster.start(node, configuration);
    cluster.run();
    cluster.partition({{1}, {2}});
    for (const unsigned node : {1U, 2U}) {
      cluster.post(node, QuorumChanged{true, true, {NodeNumber(node)}});
    }
    cluster.run();
    cluster.behave = [this](unsigned node, const RunAgent& run) {
      if (changes_power(run.action)) {
        EXPECT_FALSE(run.input.contains("delay"));
        shots.push_back(base::cat(name_of(node), " ", run.device, " ", to_string(run.action), " ",
                                  cluster.now.count()));
        return AgentBehaviour{.duration = seconds(8)};
      }
      if (answers(run)) return AgentBehaviour{.duration = answer_time, .result = status};
      return AgentBehaviour{.result = failure(ExecutionStatus::kError, "no route")};
    };
  }

  static Configuration with_turns(std::vector<Device> devices) {
    Configuration configuration = make_configuration(2, std::move(devices));
    configuration.turn = seconds(15);
    return configuration;
  }

  void fence_from(unsigned node, Standing standing = Standing::kServing) {
    cluster.give(node, StandingRead{standing});
    cluster.fence(node, name_of(3 - node), Action::kReboot, {.lost_contact = true});
  }

  void rejoin_after(milliseconds time) {
    cluster.later(1, time, [this] { cluster.partition({{1, 2}}); });
  }

  /// Runs to the end, and returns the power actions with their times.
  std::string finish() {
    cluster.run();
    for (const FakeCluster::Reply& reply : cluster.replies) EXPECT_TRUE(reply.in_time);
    return base::join(shots, ", ");
  }

  FakeCluster cluster{1};
  std::function<bool(const RunAgent&)> answers = [](const RunAgent&) { return true; };
  ActionResult status = success();
  milliseconds answer_time{100};
  std::vector<std::string> shots;
};

Configuration with_levels(const std::vector<std::vector<std::string>>& levels) {
  Configuration configuration =
      SplitPair::with_turns({make_device("a", "n1 n2"), make_device("b", "n1 n2")});
  for (const std::vector<std::string>& devices : levels) {
    Level& level = configuration.levels.emplace_back();
    level.target = {.kind = LevelTarget::Kind::kName, .name = "n2", .value = {}};
    level.index = static_cast<int>(configuration.levels.size());
    level.devices = devices;
  }
  return configuration;
}

TEST(Split, TheBetterNodeFencesAlone_WhateverBothBelieve) {
  using enum Standing;
  for (const Standing first : {kServing, kIdle, kNoNetwork, kDrained}) {
    for (const Standing second : {kServing, kIdle, kNoNetwork, kDrained}) {
      SplitPair pair;
      pair.fence_from(1, first);
      pair.fence_from(2, second);
      pair.finish();
      EXPECT_EQ(pair.shots.size(), 1U);
      EXPECT_TRUE(first == second || pair.cluster.up(first < second ? 1 : 2));
    }
  }
}

TEST(Split, CancelsBothFencings_TheNodesMeetAfterTheDeviceHasReturned) {
  SplitPair pair;
  pair.answers = [&](const RunAgent&) { return pair.cluster.now > seconds(20); };
  pair.fence_from(1);
  pair.fence_from(2);
  pair.rejoin_after(seconds(28));
  EXPECT_EQ(pair.finish(), "");
  ASSERT_EQ(pair.cluster.replies.size(), 2U);
  for (const auto& reply : pair.cluster.replies) {
    EXPECT_EQ(reply.entry.result.status, ExecutionStatus::kCancelled);
  }
  EXPECT_THAT(visible_history(pair.cluster.state(1), ""), testing::IsEmpty());
}

TEST(Split, GoesOnAfterTheRejoin_AnotherClientHasAskedToo) {
  SplitPair pair;
  pair.fence_from(1);
  pair.cluster.client = "dlm_stonith.1";
  pair.cluster.fence(1, "n2", Action::kReboot);
  pair.cluster.fence(2, "n1", Action::kReboot);
  pair.rejoin_after(seconds(2));
  EXPECT_EQ(pair.finish(), "n1 f reboot 7500");
}

TEST(Split, FinishesTheFencing_TheAgentRunsAtTheRejoin) {
  SplitPair pair;
  pair.fence_from(1);
  pair.fence_from(2);
  pair.rejoin_after(seconds(9));
  EXPECT_EQ(pair.finish(), "n1 f reboot 7500");
  EXPECT_FALSE(pair.cluster.up(2));
}

TEST(Split, CancelsTheFencing_TheRequestArrivesAfterTheRejoin) {
  SplitPair pair;
  pair.cluster.partition({{1, 2}});
  pair.fence_from(1);
  EXPECT_EQ(pair.finish(), "");
  EXPECT_EQ(pair.cluster.replies.size(), 1U);
}

TEST(Split, CountsADeviceDelayAnew_TheDeviceWasSilent) {
  Device device = make_device("f", "n1 n2");
  device.parameters["pcmk_delay_base"] = "5s";
  SplitPair pair(make_configuration(2, {device}));
  pair.answers = [&](const RunAgent&) { return pair.cluster.now >= seconds(22); };
  pair.fence_from(1);
  EXPECT_EQ(pair.finish(), "n1 f reboot 37100");
}

TEST(Split, KeepsTheTurn_TheDeviceIsSlowAndHasItsOwnDelays) {
  Device device = make_device("f", "n1 n2");
  device.parameters["delay"] = device.parameters["pcmk_delay_base"] = "15";
  SplitPair pair(SplitPair::with_turns({device}));
  pair.answer_time = seconds(6);
  pair.fence_from(1);
  EXPECT_EQ(pair.finish(), "n1 f reboot 7500");
}

TEST(Split, SeesThatTheTargetIsOff_TheFirstStatusHasFailed) {
  SplitPair pair;
  pair.answers = [&](const RunAgent& run) {
    if (pair.cluster.now == milliseconds(0)) return false;
    if (run.action == Action::kStatus) pair.status = {ExecutionStatus::kError, 2, "off", ""};
    return true;
  };
  pair.fence_from(2);
  EXPECT_EQ(pair.finish(), "n2 f reboot 2300");
}

TEST(Split, Fences_OnlyTheStatusActionIsBroken) {
  SplitPair pair;
  pair.answers = [](const RunAgent& run) { return run.action == Action::kMonitor; };
  pair.fence_from(1);
  EXPECT_EQ(pair.finish(), "n1 f reboot 7500");
}

TEST(Split, ReportsTheAgentsError_TheDeviceStaysSilent) {
  SplitPair pair;
  pair.answers = [](const RunAgent&) { return false; };
  pair.fence_from(1);
  EXPECT_EQ(pair.finish(), "");
  ASSERT_EQ(pair.cluster.replies.size(), 1U);
  EXPECT_EQ(pair.cluster.replies[0].entry.result.reason, "no route");
}

TEST(Split, TheFallbackWaitsForTheTurn_TheFirstDeviceIsSilent) {
  SplitPair pair(with_levels({{"a"}, {"b"}}));
  pair.answers = [](const RunAgent& run) { return run.device == "b"; };
  pair.fence_from(1, Standing::kIdle);
  EXPECT_EQ(pair.finish(), "n1 b reboot 37500");
}

TEST(Split, UsesOneTurn_ALevelHasTwoSwitches) {
  SplitPair pair(with_levels({{"a", "b"}}));
  pair.fence_from(1);
  pair.rejoin_after(seconds(9));
  EXPECT_THAT(pair.finish(), testing::StartsWith("n1 a off 7500, n1 b off 15500, n1 a on"));
}

TEST(Split, WaitsForItsNextTurn_TheNodeWasPaused) {
  SplitPair pair;
  pair.fence_from(1);
  pair.cluster.later(2, milliseconds(7000), [&] { pair.cluster.hanging = {1}; });
  pair.cluster.later(2, seconds(20), [&] { pair.cluster.hanging.clear(); });
  EXPECT_EQ(pair.finish(), "n1 f reboot 37500");
}

TEST(Split, SucceedsBeforeThePowerOn_TheTargetIsOff) {
  Device device = make_device("f", "n1 n2");
  device.parameters["ip"] = "198.51.100.5";
  SplitPair pair(SplitPair::with_turns({device}));
  pair.status = {ExecutionStatus::kError, 2, "off", ""};
  pair.fence_from(2);
  while (pair.cluster.replies.empty() && pair.cluster.step_once()) {
  }
  EXPECT_EQ(pair.cluster.now, milliseconds(8100));
  EXPECT_THAT(pair.finish(), testing::StartsWith("n2 f off 100, n2 f on"));
}

}  // namespace
}  // namespace systole::fencing::test
