// Transient attributes that are written only after a while.
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {
namespace {

using event::LeaveReason;

class Dampening : public testing::Test {
 protected:
  Dampening() {
    group_.form({1, 2, 3});
    coordinator_ = group_[1].coordinator()->value();
  }

  Group group_{3};
  std::uint32_t coordinator_ = 0;
};

TEST_F(Dampening, EndsWhenTheCoordinatorsTimerFires) {
  AttributeRequest request;
  request.task = AttributeRequest::Task::kUpdateBoth;
  request.name = "ping";
  request.value = "100";
  request.dampening = Milliseconds(5000);
  group_.clear();
  group_.handle(2, event::AttributeCall{request});
  EXPECT_EQ(group_.cib(1).find("status-2-ping"), std::string::npos);
  const auto timers = group_.effects<effect::ArmTimer>(coordinator_);
  ASSERT_EQ(timers.size(), 1U);
  group_.handle(coordinator_, event::TimerFired{timers[0].timer});
  EXPECT_NE(group_.cib(1).find("id=\"status-2-ping\" name=\"ping\" value=\"100\""),
            std::string::npos);
  EXPECT_TRUE(group_.same_everywhere());
}

/// An attribute of node 2 that waits five seconds before it is written.
AttributeRequest dampened_ping() {
  AttributeRequest request;
  request.task = AttributeRequest::Task::kUpdate;
  request.name = "ping";
  request.value = "100";
  request.dampening = Milliseconds(5000);
  return request;
}

TEST_F(Dampening, TakesNoLonger_WhenItIsToldAgain) {
  AttributeRequest request = dampened_ping();
  const auto times_armed_by_telling = [&] {
    group_.clear();
    group_.handle(2, event::AttributeCall{request});
    group_.handle(2, event::TimerFired{{TimerId::Kind::kCollected, 0}});
    const auto armed = group_.effects<effect::ArmTimer>(coordinator_);
    return std::count_if(armed.begin(), armed.end(), [](const effect::ArmTimer& one) {
      return one.timer.kind == TimerId::Kind::kAttributes;
    });
  };
  EXPECT_EQ(times_armed_by_telling(), 1);
  EXPECT_EQ(times_armed_by_telling(), 0) << "the same value";
  request.value = "0";
  EXPECT_EQ(times_armed_by_telling(), 1);
}

TEST_F(Dampening, ThatChanges_HasTheAttributeWritten) {
  AttributeRequest request = dampened_ping();
  const auto is_written_by_telling = [&] {
    group_.handle(2, event::AttributeCall{request});
    group_.handle(2, event::TimerFired{{TimerId::Kind::kCollected, 0}});
    return group_.cib(1).find("status-2-ping") != std::string::npos;
  };
  EXPECT_FALSE(is_written_by_telling());
  request.task = AttributeRequest::Task::kUpdateDelay;
  EXPECT_FALSE(is_written_by_telling()) << "the same dampening";
  request.dampening = Milliseconds(6000);
  EXPECT_TRUE(is_written_by_telling());
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(Dampening, Ends_WhenItsTimeComesWhileTheMembersChange) {
  group_.clear();
  group_.handle(2, event::AttributeCall{dampened_ping()});
  group_.handle(2, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  const auto dampened = [&] {
    std::optional<effect::ArmTimer> last;
    for (const effect::ArmTimer& one : group_.effects<effect::ArmTimer>(coordinator_)) {
      if (one.timer.kind == TimerId::Kind::kAttributes) last = one;
    }
    return last;
  };
  const auto first = dampened();
  ASSERT_TRUE(first);
  const std::uint32_t gone = coordinator_ == 3 ? 1 : 3;
  std::vector<std::uint32_t> rest;
  for (const std::uint32_t node : {1U, 2U, 3U}) {
    if (node != gone) rest.push_back(node);
  }
  group_.hold_messages();
  group_.view(rest, {}, {{NodeNumber(gone), LeaveReason::kNodeDown}}, true);
  group_.clear();
  group_.handle(coordinator_, event::TimerFired{first->timer});
  group_.release_messages();
  const auto again = dampened();
  ASSERT_TRUE(again);
  group_.handle(coordinator_, event::TimerFired{again->timer});
  EXPECT_NE(group_.cib(coordinator_).find("status-2-ping"), std::string::npos);
}

}  // namespace
}  // namespace systole::crmd
