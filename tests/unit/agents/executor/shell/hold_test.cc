#include <gtest/gtest.h>

#include "agents/executor/shell/hold.h"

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

}  // namespace
}  // namespace systole::executor
