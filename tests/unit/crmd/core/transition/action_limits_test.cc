#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

class Limits : public PlannedGroup {
 protected:
  void start_ten_on_each_node() {
    for (const model::Text node : {"node1", "node2", "node3"}) {
      for (int i = 0; i < 10; ++i) add("start", node);
    }
    carry_out_graph();
  }

  void add_migration(model::Text from, model::Text to) {
    add("migrate_to", from, {{"CRM_meta_migrate_source", from}, {"CRM_meta_migrate_target", to}});
  }
};

TEST_F(Limits, OfANode_CountOrdersThatAreOnTheirWay) {
  form();
  set_property("node-action-limit", "3");
  start_ten_on_each_node();
  for (const std::uint32_t node : {1U, 2U, 3U}) EXPECT_EQ(orders(node), 3U) << node;
  finish(2, 1);
  EXPECT_EQ(orders(2), 4U);
  EXPECT_EQ(orders(3), 3U);
}

TEST_F(Limits, OfANode_AreTwiceItsProcessors_ByDefault) {
  group_.capacities = {{2, {.processors = 1}}, {3, {.processors = 4}}};
  form();
  start_ten_on_each_node();
  EXPECT_EQ(orders(2), 2U);
  EXPECT_EQ(orders(3), 8U);
}

TEST_F(Limits, ThatANodeSetsItself_GoBeforeTheProperty) {
  group_.capacities = {{2, {.processors = 1, .action_limit = 5}}, {3, {.processors = 1}}};
  form();
  set_property("node-action-limit", "3");
  start_ten_on_each_node();
  EXPECT_EQ(orders(2), 5U);
  EXPECT_EQ(orders(3), 3U);
}

TEST_F(Limits, LetEverythingThroughInTheEnd_InTheOrderOfTheGraph) {
  form();
  set_property("node-action-limit", "1");
  start_ten_on_each_node();
  for (std::size_t order = 0; order < 10; ++order) {
    ASSERT_EQ(orders(1), order + 1);
    EXPECT_EQ(group_.effects<effect::Execute>(1).back().operation.resource, base::cat("r", order));
    finish(1, order);
  }
}

TEST_F(Limits, LetWhatWaitsGoOn_AfterAnAttributeChanged_ButNotAfterTheConfiguration) {
  form();
  set_property("node-action-limit", "1");
  start_ten_on_each_node();
  event::AttributeCall change;
  change.request.name = "master-r0";
  change.request.value = "5";
  group_.handle(1, change);
  finish(2, 0);
  finish(2, 1);
  EXPECT_EQ(orders(2), 3U);
  group_.ask(1, Group::option("maintenance-mode", "true"));
  finish(2, 2);
  EXPECT_EQ(orders(2), 3U);
}

TEST_F(Limits, LetARecoveryPassTheQueue_WithWhatItInterrupts) {
  form();
  set_property("node-action-limit", "1");
  event::AttributeCall failure;
  failure.request.name = "fail-count-r11#monitor_1000";
  failure.request.value = "1";
  group_.handle(1, failure);
  settle();
  for (int i = 0; i < 10; ++i) add("monitor", "node2");
  for (int i = 0; i < 2; ++i) add("stop", "node2");
  for (int i = 0; i < 2; ++i) add("start", "node2");
  // r10 depends on r11: it stops first and starts last.
  graph_.synapses[12].action.resource = graph_.synapses[11].action.resource;
  graph_.synapses[13].action.resource = graph_.synapses[10].action.resource;
  for (const std::uint32_t id : {11U, 12U, 13U}) graph_.synapses[id].inputs = {id - 1};
  carry_out_graph();
  std::vector<std::string> keys;
  for (std::size_t order = 0; order < 5; ++order) {
    keys.push_back(group_.effects<effect::Execute>(2).at(order).operation.key);
    finish(2, order);
  }
  EXPECT_EQ(base::join(keys, " "), "r10_stop_0 r11_stop_0 r11_start_0 r10_start_0 r0_monitor_0");
}

TEST_F(Limits, LetALostNodesResourcePassTheQueue) {
  form();
  set_property("node-action-limit", "1");
  for (int i = 0; i < 10; ++i) add("monitor", "node2");
  add("stonith", "node3", {{"CRM_meta_stonith_action", "reboot"}});
  graph_.synapses[10].action.kind = model::GraphActionKind::kFence;
  add("stop", "node3");
  graph_.synapses[11].action.kind = model::GraphActionKind::kPseudo;
  graph_.synapses[11].action.key = "r12_stop_0";
  graph_.synapses[11].inputs = {10};
  add("start", "node2");
  carry_out_graph();
  EXPECT_EQ(group_.effects<effect::Execute>(2).at(0).operation.key, "r12_start_0");
}

TEST_F(Limits, HoldNoFencingBack) {
  form();
  graph_.batch_limit = "1";
  add("stop", "node2");
  add("stonith", "node2", {{"CRM_meta_stonith_action", "reboot"}});
  graph_.synapses.back().action.kind = model::GraphActionKind::kFence;
  carry_out_graph();
  EXPECT_EQ(group_.effects<effect::Fence>(1).size(), 1U);
}

TEST_F(Limits, OfMigrations_HoldForTheirTargetsToo) {
  form();
  set_property("interlock", "warn");
  graph_.migration_limit = "1";
  add_migration("node1", "node3");
  add_migration("node2", "node3");
  carry_out_graph();
  EXPECT_EQ(orders(1), 1U);
  EXPECT_EQ(orders(2), 0U);
  finish(1, 0);
  EXPECT_EQ(orders(2), 1U);
}

TEST_F(Limits, OfMigrations_HoldNothingElseBack) {
  form();
  set_property("interlock", "warn");
  graph_.migration_limit = "1";
  add_migration("node2", "node1");
  add_migration("node2", "node3");
  add("stop", "node2");
  carry_out_graph();
  ASSERT_EQ(orders(2), 2U);
  EXPECT_EQ(group_.effects<effect::Execute>(2).front().operation.task, "stop");
}

}  // namespace
}  // namespace systole::crmd
