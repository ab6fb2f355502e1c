#include "agents/executor/core/repetition.h"

#include "tests/unit/agents/executor/core/core_bench.h"

namespace systole::executor {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Repetition : public ::testing::Test {
 protected:
  void SetUp() override {
    bench_.connect(CoreBench::kClient);
    bench_.add_resource("web");
  }

  RunId current_run() const {
    return bench_.state.runs.empty() ? RunId() : bench_.state.runs.begin()->first;
  }

  void request(const std::string& action) {
    bench_.execute({.resource = "web",
                    .action = action,
                    .timeout = 20s,
                    .parameters = {{"CRM_meta_timeout", "20000"}}});
  }

  void request_monitor(const std::string& policy) {
    bench_.execute({.resource = "web",
                    .action = "monitor",
                    .interval = 10s,
                    .timeout = 20s,
                    .parameters = {{"CRM_meta_failure_policy", policy}},
                    .only_changes = true});
  }

  /// Leaves the monitor in its second run.
  void establish_monitor(const std::string& policy = "") {
    request_monitor(policy);
    bench_.finish(current_run());
    bench_.pass(10s);
  }

  /// Makes every run inconclusive for this long, or until a result is reported.
  bool is_reported_within(Milliseconds length) {
    for (Milliseconds passed{0}; passed < length; passed += 1s) {
      bench_.feed(RunEnded{current_run(),
                           {.code = ExitCode::kGenericError,
                            .status = ExecutionStatus::kError,
                            .inconclusive = true}});
      if (!bench_.all<Deliver>().empty()) return true;
      EXPECT_THAT(bench_.started(), IsEmpty());
      bench_.pass(1s);
    }
    return false;
  }

  int timeouts_until_report(Milliseconds starved_in_each) {
    int count = 0;
    do {
      bench_.now.starved += starved_in_each;
      bench_.finish(current_run(), ExitCode::kGenericError, ExecutionStatus::kTimedOut);
    } while (++count < 100 && bench_.all<Deliver>().empty());
    return count;
  }

  CoreBench bench_;
};

TEST_F(Repetition, AMonitorIsOverdue_FromAMissedTurnUntilItRuns) {
  const auto overdue = [this] {
    return is_overdue(bench_.state.actions.begin()->second, bench_.now.steady);
  };
  establish_monitor();
  EXPECT_FALSE(is_reported_within(5s));
  EXPECT_FALSE(overdue());
  EXPECT_FALSE(is_reported_within(10s));
  EXPECT_TRUE(overdue());
  bench_.finish(current_run());
  EXPECT_FALSE(overdue());
}

TEST_F(Repetition, HoldHasNoLimit_AndCostsTheStopNoTime) {
  request("stop");
  request("start");
  for (int second = 0; second < 120; ++second) {
    bench_.feed(RunEnded{current_run(), {.code = ExitCode::kGenericError, .was_held = true}});
    ASSERT_THAT(bench_.all<Deliver>(), IsEmpty());
    bench_.pass(1s);
  }
  EXPECT_THAT(bench_.started(), ElementsAre("web stop"));
  EXPECT_EQ(bench_.only<StartAgent>().operation.timeout, 20s);
}

TEST_F(Repetition, StopKeepsItsPlace_AndGetsTheRemainingTime) {
  request("stop");
  request("start");
  EXPECT_FALSE(is_reported_within(15s));
  EXPECT_THAT(bench_.started(), ElementsAre("web stop"));
  EXPECT_EQ(bench_.only<StartAgent>().operation.timeout, 15s);
  EXPECT_EQ(bench_.only<StartAgent>().operation.parameters.at(0).value, "15000");
  bench_.finish(current_run());
  EXPECT_EQ(bench_.only<Deliver>().result.result.code, ExitCode::kOk);
  EXPECT_THAT(bench_.started(), ElementsAre("web start"));
}

TEST_F(Repetition, StopFails_AtItsTimeout) {
  request("stop");
  EXPECT_FALSE(is_reported_within(19s));
  EXPECT_TRUE(is_reported_within(1s));
  EXPECT_EQ(bench_.only<Deliver>().result.result.status, ExecutionStatus::kError);
}

TEST_F(Repetition, FirstMonitorFails_AtItsTimeout) {
  request_monitor("");
  EXPECT_TRUE(is_reported_within(20s));
}

TEST_F(Repetition, LaterMonitorFails_OnlyAfterAnEvent) {
  establish_monitor();
  EXPECT_FALSE(is_reported_within(300s));
  bench_.feed(ResourceChanged{"web"});
  EXPECT_FALSE(is_reported_within(19s));
  EXPECT_TRUE(is_reported_within(1s));
}

TEST_F(Repetition, FirstTimeoutCounts_WithoutThePolicy) {
  establish_monitor();
  EXPECT_EQ(timeouts_until_report(10s), 1);
}

TEST_F(Repetition, SecondTimeoutInARowCounts_WithThePolicy) {
  establish_monitor("retry");
  bench_.finish(current_run(), ExitCode::kGenericError, ExecutionStatus::kTimedOut);
  bench_.finish(current_run());
  EXPECT_THAT(bench_.all<Deliver>(), IsEmpty());
  bench_.pass(10s);
  EXPECT_EQ(timeouts_until_report(0s), 2);
}

TEST_F(Repetition, MoreTimeoutsAreTolerated_WhileTheExecutorIsStarved) {
  establish_monitor("retry");
  EXPECT_EQ(timeouts_until_report(5s), 6);
}

}  // namespace
}  // namespace systole::executor
