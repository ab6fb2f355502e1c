#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

class Stop : public PlannedGroup {
 protected:
  Stop() { form(); }

  /// Has an operation of the one resource done on node2, and says what its agent was given.
  std::string run(model::Text task, std::vector<model::NameValue> parameters, int rc = 0) {
    settle();
    graph_ = {};
    add(task, "node2", std::move(parameters));
    carry_out_graph();
    const Operation order = group_.effects<effect::Execute>(2).at(0).operation;
    finish(2, 0, rc);
    std::string given;
    for (const auto& [name, value] : order.parameters) given += base::cat(name, "=", value, ";");
    return given;
  }
};

TEST_F(Stop, HasTheParametersOfTheStart_AndItsOwnTimeout) {
  run("start", {{"CRM_meta_timeout", "1000"}, {"ip", "old"}});
  // This group's CIB lacks the resource, so the timeout must exceed model::kDeletedStopTimeout.
  EXPECT_EQ(run("stop", {{"CRM_meta_timeout", "200000"}, {"ip", "new"}, {"nic", "added"}}),
            "CRM_meta_timeout=200000;ip=old;");
  EXPECT_EQ(run("stop", {{"ip", "new"}}), "ip=new;") << "nothing runs any longer";
}

TEST_F(Stop, OfADeletedResource_HasThoseWithWhichItWasFound) {
  run("monitor", {{"ip", "found"}});
  EXPECT_EQ(run("stop", {}), "ip=found;");
}

TEST_F(Stop, ClearsUpAfterAFailedStart_AndAfterItself) {
  run("start", {{"ip", "old"}}, 1);
  EXPECT_EQ(run("stop", {{"ip", "new"}}, 1), "ip=old;");
  EXPECT_EQ(run("stop", {{"ip", "new"}}, 1), "ip=old;");
  run("monitor", {{"ip", "mended"}}, 1);
  EXPECT_EQ(run("stop", {{"ip", "mended"}}), "ip=mended;") << "a clean-up is the way out";
}

TEST_F(Stop, KeepsThoseOfTheStart_WhenARefreshFindsTheResourceWithThem) {
  run("start", {{"ip", "old"}});
  EXPECT_EQ(run("monitor", {{"ip", "new"}}), "ip=old;");
  EXPECT_EQ(run("stop", {{"ip", "new"}}), "ip=old;");
}

TEST_F(Stop, KeepsThoseOfTheStart_WhenARefreshFindsAFailedPromotedInstance) {
  constexpr int kFailedPromoted = 9;
  run("start", {{"ip", "old"}});
  run("monitor", {{"ip", "new"}}, kFailedPromoted);
  EXPECT_EQ(run("stop", {{"ip", "new"}}), "ip=old;");
}

TEST_F(Stop, HasTheCurrentOnes_WhenSomebodyHasRestartedTheServiceWithThem) {
  constexpr int kNotRunning = 7;
  run("start", {{"ip", "old"}});
  EXPECT_EQ(run("monitor", {{"ip", "new"}}, kNotRunning), "ip=old;");
  EXPECT_FALSE(xml::find(group_.node_state(1, 2), "lrm_rsc_op", "r0_last_0"))
      << "the resource must not count as stopped before a probe with the current parameters";
  EXPECT_EQ(run("monitor", {{"ip", "new"}}), "ip=new;");
  EXPECT_EQ(run("stop", {{"ip", "newer"}}), "ip=new;");
}

TEST_F(Stop, FollowsReloadsThatSucceed_AndNoDemotion) {
  run("start", {{"ip", "old"}});
  run("reload-agent", {{"ip", "reloaded"}});
  run("reload-agent", {{"ip", "refused"}}, 1);
  run("demote", {{"ip", "new"}});
  EXPECT_EQ(run("stop", {{"ip", "new"}}), "ip=reloaded;");
}

TEST_F(Stop, IsDoneByTheOldAgent_AndTheNewOneIsPlannedForAnew) {
  run("start", {});
  settle();
  graph_ = {};
  for (const model::Text task : {"stop", "delete", "start"}) {
    add(task, "node2");
    auto& synapse = graph_.synapses.back();
    synapse.action.resource = std::make_shared<model::GraphResource>(
        model::GraphResource{"r0", "", "systemd", "", "web"});
    if (synapse.action.id > 0) synapse.inputs = {synapse.action.id - 1};
  }
  carry_out_graph();
  const Operation stop = group_.effects<effect::Execute>(2).at(0).operation;
  EXPECT_EQ(base::cat(stop.standard, ":", stop.provider, ":", stop.type), "ocf:pacemaker:Dummy");
  finish(2, 0);
  EXPECT_EQ(orders(2), 1U);
  EXPECT_EQ(group_.effects<effect::Plan>(1).size(), 2U);
}

class Probe : public Stop {};

TEST_F(Probe, CancelsAMonitorWhoseRecordWasErasedBehindTheExecutorsBack) {
  run("start", {});
  run("monitor", {{"CRM_meta_interval", "10000"}});
  run("monitor", {});
  EXPECT_TRUE(group_.effects<effect::CancelOperation>(2).empty()) << "the monitor is on record";
  CibRequest erase;
  erase.operation = "cib_delete";
  erase.section = "status";
  erase.input = "<lrm id='2'/>";
  group_.ask(1, erase);
  run("monitor", {});
  const auto cancelled = group_.effects<effect::CancelOperation>(2);
  ASSERT_EQ(cancelled.size(), 1U);
  EXPECT_EQ(cancelled.front().key, "r0_monitor_10000");
}

TEST_F(Stop, KnowsThem_AfterTheRestartOfAController_AndAPartition) {
  run("start", {{"ip", "old"}});
  group_.stop(2);
  group_.view({1, 3}, {}, {{NodeNumber(2), event::LeaveReason::kProcessDown}}, true);
  group_.start(2);
  group_.view({1, 2, 3}, {2}, {}, true);
  // What the others know of the node is replaced by what it has taken over from them.
  constexpr auto kDown = event::LeaveReason::kNodeDown;
  group_.view({2}, {}, {{NodeNumber(1), kDown}, {NodeNumber(3), kDown}}, false);
  group_.view({1, 3}, {}, {{NodeNumber(2), kDown}}, true);
  group_.view({1, 2, 3}, {2}, {}, true);
  EXPECT_EQ(run("stop", {{"ip", "new"}}), "ip=old;");
}

}  // namespace
}  // namespace systole::crmd
