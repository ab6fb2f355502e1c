// The coordinator's time limit for a stop on a node whose mirror holds its writes.
#include <gtest/gtest.h>

#include <algorithm>

#include "lib/model/mirror_report.h"
#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {
namespace {

/// Orders a stop on node2, and returns the timer of its limit.
TimerId order_stop(Group& group, std::uint32_t coordinator) {
  const auto answer = [&](const model::TransitionGraph& graph) {
    group.handle(coordinator,
                 event::PlanReady{group.effects<effect::Plan>(coordinator).back().id, graph});
  };
  answer({});
  group.pass(std::chrono::seconds(1));
  group.handle(coordinator, event::TimerFired{{TimerId::Kind::kPlan, 0}});
  model::GraphAction stop;
  stop.kind = model::GraphActionKind::kResource;
  stop.operation = "stop";
  stop.key = "d1_stop_0";
  stop.node = "node2";
  stop.node_uuid = "2";
  stop.resource = std::make_shared<model::GraphResource>(
      model::GraphResource{"d1", "", "ocf", "pacemaker", "Dummy"});
  model::TransitionGraph graph;
  graph.synapses.push_back({0, stop, {}});
  answer(graph);
  return group.effects<effect::ArmTimer>(coordinator).back().timer;
}

void report_hold(Group& group, bool writes_wait) {
  AttributeRequest request;
  request.name = base::cat(model::kMirrorReportPrefix, "db");
  request.value = to_text(model::MirrorReport{.peer = "node3", .writes_wait = writes_wait});
  group.handle(2, event::AttributeCall{request});
  group.handle(2, event::TimerFired{{TimerId::Kind::kCollected, 0}});
}

TEST(HeldStop, IsOverdueOnlyAfterTheHoldHasEnded) {
  Group group(3);
  group.form({1, 2, 3});
  const std::uint32_t coordinator = group[1].coordinator().value_or(NodeNumber(1)).value();
  const TimerId limit = order_stop(group, coordinator);
  ASSERT_EQ(limit.kind, TimerId::Kind::kAction);
  report_hold(group, true);
  group.handle(coordinator, event::TimerFired{limit});
  EXPECT_FALSE(group.cib(1).contains("did not report a result in time"));
  group.clear();
  report_hold(group, false);
  EXPECT_TRUE(std::ranges::contains(group.effects<effect::ArmTimer>(coordinator), limit,
                                    &effect::ArmTimer::timer));
  group.handle(coordinator, event::TimerFired{limit});
  EXPECT_TRUE(group.cib(1).contains("did not report a result in time"));
}

}  // namespace
}  // namespace systole::crmd
