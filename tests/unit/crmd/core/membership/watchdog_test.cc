#include "crmd/core/membership/watchdog.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr Milliseconds kWatchdog = std::chrono::seconds(5);

class Watchdog : public testing::Test {
 protected:
  void form(const std::vector<std::uint32_t>& guarded) {
    for (const std::uint32_t node : guarded) group_.watchdogs[node] = kWatchdog;
    group_.form({1});
    group_.start(2);
    group_.view({1, 2}, {2}, {}, true);
    group_.start(3);
    group_.view({1, 2, 3}, {3}, {}, true);
  }
  void set(const std::string& name, const std::string& value) {
    group_.ask(1, Group::option(name, value));
  }
  std::vector<effect::After> ends(std::uint32_t node) {
    std::vector<effect::After> out;
    for (const effect::Exit& exit : group_.effects<effect::Exit>(node)) out.push_back(exit.after);
    return out;
  }

  Group group_{3};
};

TEST_F(Watchdog, IsShownInTheConfiguration_AsTheCoordinatorHasIt) {
  form({1, 2, 3});
  EXPECT_THAT(group_.cib(2), HasSubstr("name=\"have-watchdog\" value=\"true\""));
}

TEST_F(Watchdog, ThatSomebodyConfigured_IsNotBelieved) {
  form({});
  set("have-watchdog", "true");
  group_.stop(1);
  group_.view({2, 3}, {}, {{NodeNumber(1), event::LeaveReason::kNodeDown}}, true);
  EXPECT_THAT(group_.cib(2), HasSubstr("name=\"have-watchdog\" value=\"false\""));
}

TEST_F(Watchdog, IsNoReasonToLeave_HoweverSlowItIs) {
  form({1, 2, 3});
  for (const char* time : {"10", "1s", "-1", "0"}) set("stonith-watchdog-timeout", time);
  for (const std::uint32_t node : {1U, 2U, 3U}) EXPECT_THAT(ends(node), IsEmpty());
}

TEST_F(Watchdog, IsRequiredUnderTheNewerSpellingToo_UnlessFencingIsDisabled) {
  form({});
  set("fencing-enabled", "false");
  set("fencing-watchdog-timeout", "10");
  EXPECT_THAT(ends(1), IsEmpty());
  set("fencing-enabled", "true");
  EXPECT_THAT(ends(1), testing::ElementsAre(effect::After::kStayDown));
}

TEST_F(Watchdog, ThatOnlyTheCoordinatorLacks_HasItLeaveInGoodOrder) {
  form({2, 3});
  ASSERT_EQ(group_[1].coordinator(), NodeNumber(1));
  set("stonith-watchdog-timeout", "10");
  EXPECT_THAT(ends(1), IsEmpty()) << "its services are to be stopped first";
  EXPECT_THAT(group_.cib(1), HasSubstr("name=\"shutdown\""));
}

TEST_F(Watchdog, ThatNoNodeHas_EndsTheClusterSoftware_AndLeavesServicesAlone) {
  form({});
  set("stonith-watchdog-timeout", "-1");
  EXPECT_THAT(ends(1), IsEmpty()) << "twice nothing is nothing";
  set("stonith-watchdog-timeout", "10");
  for (const std::uint32_t node : {1U, 2U, 3U}) {
    EXPECT_EQ(ends(node), std::vector{effect::After::kStayDown}) << node;
  }
  EXPECT_THAT(group_.cib(1), Not(HasSubstr("name=\"shutdown\"")));
}

TEST_F(Watchdog, ThatOneNodeLacks_HasItLeaveInGoodOrder) {
  form({1, 2});
  set("stonith-watchdog-timeout", "10");
  EXPECT_THAT(ends(3), IsEmpty()) << "its services are to be stopped first";
  EXPECT_THAT(group_.cib(1), HasSubstr("name=\"shutdown\""));
  model::GraphAction leave;
  leave.kind = model::GraphActionKind::kCluster;
  leave.operation = "do_shutdown";
  leave.node = "node3";
  leave.node_uuid = "3";
  model::TransitionGraph graph;
  graph.synapses.push_back({0, leave, {}});
  for (int plan = 0; plan < 2; ++plan) {
    group_.handle(1, event::PlanReady{group_.effects<effect::Plan>(1).back().id, graph});
  }
  EXPECT_EQ(ends(3), std::vector{effect::After::kStayDown});
  EXPECT_THAT(ends(1), IsEmpty());
}

TEST_F(Watchdog, ThatNobodyCountsOn_IsNotLookedAt) {
  form({1, 2});
  CibRequest request;
  request.operation = "cib_modify";
  request.section = "resources";
  request.options = 0x8;
  request.input =
      "<resources><primitive id=\"watchdog\" class=\"stonith\" type=\"fence_watchdog\">"
      "<instance_attributes id=\"w\"><nvpair id=\"h\" name=\"pcmk_host_list\" "
      "value=\"node1 node2\"/></instance_attributes></primitive></resources>";
  group_.ask(1, request);
  set("stonith-watchdog-timeout", "10");
  EXPECT_THAT(group_.cib(1), Not(HasSubstr("name=\"shutdown\"")));
}

TEST_F(Watchdog, IsNotLookedAt_WithoutFencing) {
  form({});
  set("stonith-enabled", "false");
  set("stonith-watchdog-timeout", "10");
  EXPECT_THAT(ends(1), IsEmpty());
}

}  // namespace
}  // namespace systole::crmd
