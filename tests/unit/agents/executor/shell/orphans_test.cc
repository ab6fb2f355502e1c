#include "agents/executor/shell/orphans.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>

#include "lib/process/process_group.h"

namespace systole::executor {
namespace {

using namespace std::chrono_literals;

/// This process plays the worker of a daemon that has died at the time 0.
class OrphansTest : public testing::Test {
 protected:
  void SetUp() override { orphans_.note_exit("db", process::memory_layout(getpid()), 0s); }

  bool waits(const std::string& action, Milliseconds now, Milliseconds timeout = 60s) {
    const StartAgent start{.run = RunId(1),
                           .operation = {.resource = "db", .action = action, .timeout = timeout}};
    return orphans_.before_run(start, now).has_value();
  }

  bool is_inconclusive(model::ExitCode code) {
    return orphans_.after_run(RunId(1), {code, model::ExecutionStatus::kDone}).inconclusive;
  }

  Orphans orphans_;
};

TEST_F(OrphansTest, NotificationAndDemotionWait_ForALimitedTime) {
  EXPECT_TRUE(waits("notify", 1s));
  EXPECT_TRUE(waits("demote", 19s));
  EXPECT_FALSE(waits("demote", 5s, 10s));
  EXPECT_FALSE(waits("demote", 20s));
}

TEST_F(OrphansTest, OtherActionsRunAtOnce_AndOnlyTheMonitorsFailureCounts) {
  for (const std::string action : {"monitor", "stop", "start"}) {
    EXPECT_FALSE(waits(action, 0s));
    EXPECT_EQ(is_inconclusive(model::ExitCode::kGenericError), action != "monitor");
    EXPECT_FALSE(waits(action, 0s));
    EXPECT_FALSE(is_inconclusive(model::ExitCode::kOk));
  }
}

TEST_F(OrphansTest, NothingWaits_WithoutWorkersOrAfterAGoodMonitor) {
  orphans_.forget("db");
  EXPECT_FALSE(waits("notify", 0s));
  for (const char* layout : {"", "1 1"}) {
    orphans_.note_exit("db", layout, 0s);
    EXPECT_FALSE(waits("notify", 0s));
  }
}

}  // namespace
}  // namespace systole::executor
