#include <gtest/gtest.h>

#include <filesystem>

#include "agents/executor/shell/held_writes.h"
#include "agents/executor/shell/hold.h"
#include "lib/process/fresh_marker.h"

namespace systole::executor {
namespace {

struct Holding : testing::Test {
  std::optional<AgentResult> begin(const std::string& resource, const std::string& action) {
    return hold.before_run(RunId(1), {.resource = resource, .action = action});
  }

  bool is_failure_repeated() {
    return hold
        .after_run(RunId(1), {.resource = "web", .action = "monitor"},
                   {.status = model::ExecutionStatus::kTimedOut})
        .was_held;
  }

  witness::Board board{.is_active = true, .exempt = {"mirror"}};
  Hold hold{[this] { return board; }};
};

TEST_F(Holding, PostponesAllButExemptResources) {
  EXPECT_TRUE(begin("web", "monitor").value_or(AgentResult()).was_held);
  EXPECT_FALSE(begin("mirror:0", "monitor"));
}

TEST_F(Holding, LetsAnIdleNodeProbe_ButNotStart) {
  board.is_active = false;
  EXPECT_FALSE(begin("web", "monitor"));
  const AgentResult start = begin("web", "start").value_or(AgentResult());
  EXPECT_TRUE(start.inconclusive && !start.was_held);
}

TEST_F(Holding, DropsAWaitingStart_TheNodeWasFencedMeanwhile) {
  board.is_active = false;
  ASSERT_TRUE(begin("web", "start"));
  board.last_fencing = "7.1";
  board.lease_end = Milliseconds::max();
  const AgentResult start = begin("web", "start").value_or(AgentResult());
  EXPECT_EQ(start.status, model::ExecutionStatus::kError);
  EXPECT_FALSE(start.inconclusive);
}

TEST_F(Holding, RepeatsAFailure_OnlyIfTheLeaseHasLapsedMeanwhile) {
  board.lease_end = Milliseconds::max();
  EXPECT_FALSE(begin("web", "monitor"));
  EXPECT_FALSE(is_failure_repeated());
  EXPECT_FALSE(begin("web", "monitor"));
  ++board.lapses;
  EXPECT_TRUE(is_failure_repeated());
}

TEST(HeldWrites, RepeatOnlyAFailedStopThatTheyHaveOverlapped) {
  using namespace std::chrono_literals;
  const std::string marker = testing::TempDir() + "held_writes." + std::to_string(getpid());
  const auto is_repeated = [&](const std::string& action, model::ExitCode code, Milliseconds time) {
    return excuse_held_writes(
               {.resource = "mount", .action = action},
               {.code = code, .status = model::ExecutionStatus::kDone, .run_time = time}, marker)
        .was_held;
  };
  using enum model::ExitCode;
  EXPECT_FALSE(is_repeated("stop", kGenericError, 54s));
  ASSERT_TRUE(process::renew_marker(marker));
  std::filesystem::last_write_time(marker, std::filesystem::last_write_time(marker) - 10min);
  EXPECT_TRUE(is_repeated("stop", kGenericError, 20min));
  EXPECT_FALSE(is_repeated("stop", kGenericError, 54s));
  EXPECT_FALSE(is_repeated("stop", kOk, 20min));
  EXPECT_FALSE(is_repeated("monitor", kGenericError, 20min));
  std::filesystem::remove(marker);
}

}  // namespace
}  // namespace systole::executor
