#include "agents/native/health/course.h"

#include <gtest/gtest.h>

namespace systole::health {
namespace {

using namespace std::chrono_literals;
using Phase = Course::Phase;

/// A check that sends a request every 5 s.
class CheckCourse : public ::testing::Test {
 protected:
  enum class Load : std::uint8_t { kIdle, kWorking };

  void begin(Phase phase) { course_ = {.phase = phase, .since = request_.time}; }

  /// The time after which the failing requests fail the check, or else `most`.
  base::Milliseconds fail_for(base::Milliseconds most, Load load = Load::kIdle) {
    for (base::Milliseconds time = 5s; time < most; time += 5s) {
      request_.time += 5s;
      request_.activity.busy += load == Load::kWorking ? 2000ms : 20ms;
      last_ = note_failure(course_, request_, {.fall = 3, .maintenance = 5min});
      if (last_ == Reaction::kFail) return time;
    }
    return most;
  }

  Course course_;
  FailedRequest request_{.time = 1h};
  Reaction last_ = Reaction::kNone;
};

TEST_F(CheckCourse, AServerThatAnswersWithErrorsGetsNoMoreTimeForItsWork) {
  begin(Phase::kStarting);
  request_.is_refused = true;
  EXPECT_EQ(fail_for(1h, Load::kWorking), 90s);
}

TEST_F(CheckCourse, FailsAtTheThirdFailureInARow) {
  EXPECT_EQ(fail_for(15s), 15s);
  EXPECT_EQ(last_, Reaction::kNone);
  course_ = after_pass(course_, request_.time);
  EXPECT_EQ(fail_for(1h, Load::kWorking), 15s);
}

TEST_F(CheckCourse, OnlyReports_IfItHasNeverPassed) {
  begin(Phase::kUnproven);
  EXPECT_EQ(fail_for(24h), 24h);
  EXPECT_EQ(last_, Reaction::kReport);
  course_ = after_pass(course_, request_.time);
  EXPECT_EQ(fail_for(1h), 15s);
}

TEST_F(CheckCourse, GivesAStartMoreTime_WhileItWorks) {
  begin(Phase::kStarting);
  EXPECT_EQ(fail_for(1h), 90s);
  begin(Phase::kStarting);
  EXPECT_EQ(fail_for(20min, Load::kWorking), 20min);
  EXPECT_EQ(fail_for(1h), 30s);
  begin(Phase::kStarting);
  EXPECT_EQ(fail_for(24h, Load::kWorking), 1h);
}

TEST_F(CheckCourse, ToleratesAMaintenancePage) {
  request_.is_unavailable = true;
  EXPECT_EQ(fail_for(4min), 4min);
  EXPECT_EQ(last_, Reaction::kReport);
  request_.is_unavailable = false;
  EXPECT_EQ(fail_for(15s), 15s);
  request_.is_unavailable = true;
  EXPECT_LT(fail_for(1h), 2min);
}

TEST_F(CheckCourse, OnlyReportsAServerThatDeniesTheRequest) {
  request_.is_denied = true;
  EXPECT_EQ(fail_for(2h), 2h);
  EXPECT_EQ(last_, Reaction::kReport);
}

TEST_F(CheckCourse, LeavesAStoppedUnitToItsOwnMonitor) {
  request_.activity.has_stopped_unit = true;
  EXPECT_EQ(fail_for(1h), 1h);
  EXPECT_EQ(last_, Reaction::kNone);
  request_.activity.has_stopped_unit = false;
  EXPECT_EQ(fail_for(1h), 90s);
}

TEST_F(CheckCourse, WaitsForAUnitThatSomebodyHasRestarted) {
  request_.activity.last_start = request_.time;
  EXPECT_EQ(fail_for(1h), 95s);
}

TEST_F(CheckCourse, IsStoredAsText) {
  begin(Phase::kStarting);
  fail_for(1min, Load::kWorking);
  EXPECT_EQ(parse_course(to_text(course_)), course_);
  for (const char* text : {"", "version 1\npassed 2\n", "version 2\n0 1 2\n",
                           "version 2\n3 0 0 0 0 0 0 0\n", "version 2\n0 0 -1 0 0 0 0 0\n"})
    EXPECT_FALSE(parse_course(text)) << text;
}

}  // namespace
}  // namespace systole::health
