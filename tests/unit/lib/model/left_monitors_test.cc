#include "lib/model/left_monitors.h"

#include <gtest/gtest.h>

#include <memory>

namespace systole::model {
namespace {

/// A graph whose first action is the monitor of `app` on the node `guest`.
class LeftMonitors : public testing::Test {
 protected:
  LeftMonitors() { add("monitor", "app", "guest").attributes = interval("10000", "0"); }

  static std::shared_ptr<const GraphAttributes> interval(Text milliseconds, Text expected) {
    return make_attributes(
        {{"CRM_meta_interval", milliseconds}, {"CRM_meta_op_target_rc", expected}});
  }

  GraphAction& add(Text task, Text resource, Text node) {
    GraphAction& action = graph_.synapses.emplace_back().action;
    action.operation = task;
    action.node = node;
    if (resource.empty()) return action;
    action.kind = GraphActionKind::kResource;
    action.router_node = "host";
    action.resource = std::make_shared<GraphResource>(GraphResource{resource, {}, {}, {}, {}});
    return action;
  }

  GraphAction& monitor() { return graph_.synapses.front().action; }

  bool runs_monitor() const {
    TransitionGraph copy = graph_;
    drop_monitors_left_behind(copy);
    return copy.synapses.front().action.kind == GraphActionKind::kResource;
  }

 private:
  TransitionGraph graph_;
};

TEST_F(LeftMonitors, AStopEndsOnlyTheMonitorOfItsResourceAndNode) {
  add("stop", "other", "guest");
  add("stop", "app", "second");
  EXPECT_TRUE(runs_monitor());
  add("stop", "app", "guest");
  add("start", "app", "second");
  EXPECT_FALSE(runs_monitor());
}

TEST_F(LeftMonitors, AFencingEndsIt_UnlessTheResourceReturns) {
  add("stonith", "", "guest").attributes = make_attributes({{"CRM_meta_stonith_action", "on"}});
  EXPECT_TRUE(runs_monitor());
  add("stonith", "", "guest");
  EXPECT_FALSE(runs_monitor());
  add("start", "app", "guest");
  EXPECT_TRUE(runs_monitor());
}

TEST_F(LeftMonitors, ProbesAndMonitorsOfAStoppedResourceRun) {
  add("stop", "app", "guest");
  monitor().attributes = interval("10000", "7");
  EXPECT_TRUE(runs_monitor());
  monitor().attributes = interval("0", "0");
  EXPECT_TRUE(runs_monitor());
}

}  // namespace
}  // namespace systole::model
