// Mistakes and planned work do not get a node fenced.
#include "lib/model/spared_nodes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/crmd/core/changing_cluster.h"

namespace systole::crmd {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

/// "web" runs on node2 of three. The agent of "route" fails with the parameter device=wrong.
class SparedNodes : public ChangingCluster {
 protected:
  static constexpr int kNotInstalled = 5;
  static constexpr int kStopped = 7;

  void SetUp() override { create(3, "node2"); }

  static std::string route(const std::string& device, const std::string& stop = {}) {
    return base::cat("<primitive id='route' class='ocf' provider='test' type='Route'>",
                     "<instance_attributes id='route-values'>",
                     "<nvpair id='route-device' name='device' value='", device, "'/>",
                     "</instance_attributes><operations>",
                     "<op id='route-monitor' name='monitor' interval='10s'/>",
                     "<op id='route-stop' name='stop' interval='0' ", stop, "/>",
                     "</operations></primitive>");
  }
  void add_route(const std::string& device, const std::string& stop = {}) {
    change("cib_create", "constraints",
           "<rsc_location id='route-home' rsc='route' node='node2' score='100'/>");
    create_in("resources", route(device, stop));
  }
  void edit_route(const std::string& device) {
    change("cib_modify", "resources",
           base::cat("<nvpair id='route-device' value='", device, "'/>"));
  }
  void delete_route() { change("cib_delete", "resources", "<primitive id='route'/>"); }
  void refresh(const std::string& resource, std::uint32_t node) {
    event::ResourceCall call;
    call.request.resource = resource;
    call.request.node = base::cat("node", node);
    group_.handle(1, call);
  }
  void set_maintenance(const std::string& value) {
    change("cib_modify", "crm_config",
           base::cat("<cluster_property_set id='modes'>",
                     "<nvpair id='mode' name='maintenance-mode' value='", value,
                     "'/></cluster_property_set>"));
    run();
  }
  /// The running route fails, and so do all its stops.
  void break_route(std::uint32_t node) {
    failing_ = {"stop"};
    report_monitor(node, monitors_.at(node), 1);
  }

  std::string attribute(std::uint32_t node, const std::string& name) {
    const xml::Element pair = xml::find(cib(), "nvpair", base::cat("status-", node, "-", name));
    return pair ? std::string(pair.attribute_or("value", "")) : "";
  }
  std::string spared(std::uint32_t node) {
    return attribute(node, model::spared_stop_attribute("route"));
  }
  Names claims_of(const std::string& resource) {
    Names nodes;
    for (const ClaimView& claim : group_[1].claims().value_or(std::vector<ClaimView>())) {
      if (claim.resource == resource) nodes.insert(claim.node);
    }
    return nodes;
  }

  std::optional<int> intercept(std::uint32_t node, const Operation& operation) override {
    if (operation.resource == "web" && operation.task == "stop") ++web_stops_;
    if (operation.resource != "route") return std::nullopt;
    const bool is_wrong = std::ranges::any_of(operation.parameters, [](const auto& each) {
      return each.first == "device" && each.second == "wrong";
    });
    if (is_recurring(operation)) monitors_[node] = operation;
    if (operation.task == "stop") stop_timeouts_.push_back(operation.timeout);
    const std::string task = is_probe(operation) ? "probe" : operation.task;
    if (node == unequipped_ && refusing_.contains(task)) return task == "start" ? kNotInstalled : 1;
    if (failing_.contains(task) || (is_wrong && refusing_.contains(task))) return 1;
    if (task == "start") routes_.insert(node);
    if (task == "stop") routes_.erase(node);
    return operation.task == "monitor" && !routes_.contains(node) ? kStopped : 0;
  }

  Names refusing_ = {"start", "stop"};  ///< the tasks that fail with the wrong parameter
  Names failing_;                       ///< and with any parameter
  std::uint32_t unequipped_ = 0;        ///< a node that lacks the right device too
  Ids routes_;
  std::map<std::uint32_t, Operation> monitors_;
  std::vector<Milliseconds> stop_timeouts_;
  int web_stops_ = 0;
};

TEST_F(SparedNodes, WrongResource_IsBlockedAndKeepsItsClaim) {
  add_route("wrong");
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(spared(2), model::kNeverWorked);
  EXPECT_EQ(claims_of("route"), Names{"node2"});
  EXPECT_THAT(stop_timeouts_, SizeIs(1));
  EXPECT_EQ(web_stops_, 0);
}

TEST_F(SparedNodes, NodeThatLacksWhatAResourceNeeds_IsNotFenced) {
  add_route("right");
  unequipped_ = 3;
  change("cib_modify", "constraints",
         "<rsc_location id='route-home' node='node3' score='INFINITY'/>");
  run();
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(spared(3), model::kRefused);
  EXPECT_EQ(claims_of("route"), Names{"node3"});
}

TEST_F(SparedNodes, WrongResource_StartsWhenItIsCorrected) {
  add_route("wrong");
  edit_route("right");
  run();
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(routes_, Ids{2});
  EXPECT_EQ(spared(2), "");
}

TEST_F(SparedNodes, WrongResource_IsBlockedAgainAfterACleanup) {
  add_route("wrong");
  refresh("route", 2);
  run();
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_THAT(routes_, IsEmpty());
  EXPECT_THAT(claims_of("route"), SizeIs(1));
}

TEST_F(SparedNodes, WrongResource_LeavesTheStatusWhenItIsDeleted) {
  refusing_.insert("probe");
  add_route("wrong");
  delete_route();
  run();
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_FALSE(xml::find(cib(), "lrm_resource", "route"));
  EXPECT_EQ(spared(2), "");
  create_in("resources", route("right"));
  EXPECT_EQ(routes_, Ids{2});
}

TEST_F(SparedNodes, WrongResource_FencesNobodyIfItsProbesFailToo) {
  refusing_.insert("probe");
  add_route("wrong");
  power_off({3});
  complete_fencing(3);
  fenced_.clear();
  boot({3});
  EXPECT_EQ(claims_of("route"), (Names{"node1", "node2", "node3"}));
  edit_route("right");
  run();
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(routes_, Ids{2});
}

TEST_F(SparedNodes, WrongResource_LetsItsNodeShutDown) {
  add_route("wrong");
  stop_manager(2);
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_THAT(web_, SizeIs(1));
  EXPECT_EQ(claims_of("route"), Names{"node2"});
}

TEST_F(SparedNodes, WrongResource_IsBlockedIfOnlyItsMonitorNotices) {
  refusing_ = {"monitor", "stop"};
  add_route("wrong");
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(spared(2), model::kNeverWorked);
}

TEST_F(SparedNodes, WrongResource_IsFencedForIfThatIsConfigured) {
  add_route("wrong", "on-fail='fence'");
  EXPECT_EQ(fenced_, Names{"node2"});
}

TEST_F(SparedNodes, WrongEdit_BlocksAResourceThatHasRun) {
  add_route("right");
  edit_route("wrong");
  run();
  EXPECT_EQ(spared(2), model::kNeverWorked);
  edit_route("right");
  run();
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(routes_, Ids{2});
}

TEST_F(SparedNodes, WrongMember_LeavesItsGroupRunning) {
  const std::string group =
      "<group id='all'><primitive id='web' class='ocf' provider='test' "
      "type='Agent'/>";
  const std::string fencing =
      "<resources><primitive id='fencing' class='stonith' type='fence_test'/>";
  change("cib_replace", "resources",
         base::cat(fencing, group, route("wrong"), "</group></resources>"));
  run();
  EXPECT_EQ(spared(2), model::kNeverWorked);
  edit_route("right");
  run();
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(routes_, Ids{2});
  EXPECT_EQ(web_stops_, 0);
}

TEST_F(SparedNodes, ResourceThatHasWorked_GetsOneNodeFencedInADay) {
  add_route("right");
  break_route(2);
  EXPECT_EQ(fenced_, Names{"node2"});
  routes_.clear();
  complete_fencing(2);
  ASSERT_THAT(routes_, SizeIs(1));
  const std::uint32_t next = *routes_.begin();
  break_route(next);
  EXPECT_EQ(fenced_, Names{"node2"});
  EXPECT_EQ(spared(next), model::kFailedBefore);
  failing_.clear();
  refresh("route", next);
  run();
  ASSERT_THAT(routes_, SizeIs(1));
  group_.pass(model::kFencingPause);
  const std::uint32_t last = *routes_.begin();
  break_route(last);
  EXPECT_EQ(fenced_, (Names{"node2", base::cat("node", last)}));
}

TEST_F(SparedNodes, ResourceThatHasWorked_GetsANodeFencedOnWhichItCannotStart) {
  add_route("right");
  failing_ = {"start", "stop"};
  routes_.clear();
  power_off({2});
  complete_fencing(2);
  EXPECT_THAT(fenced_, SizeIs(2));
}

TEST_F(SparedNodes, LastNode_IsNotFenced) {
  add_route("right");
  stop_manager(3);
  stop_manager(1);
  break_route(2);
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(spared(2), model::kLastNode);
}

TEST_F(SparedNodes, NothingIsRecorded_BesideANodeOfRelease06) {
  stop_manager(3);
  group_.protocols[3] = {1, 7};
  start_managers({3});
  add_route("wrong");
  EXPECT_EQ(fenced_, Names{"node2"});
  EXPECT_FALSE(xml::find(cib(), "track_record", "route"));
}

TEST_F(SparedNodes, ResourceFromBeforeTheUpgrade_CountsAsWorking) {
  stop_manager(3);
  group_.protocols[3] = {1, 7};
  start_managers({3});
  add_route("right");
  stop_manager(3);
  break_route(2);
  EXPECT_EQ(fenced_, Names{"node2"});
}

TEST_F(SparedNodes, DeletedResource_IsStoppedWithItsOwnTimeout) {
  add_route("right", "timeout='10min'");
  delete_route();
  run();
  EXPECT_THAT(stop_timeouts_, ElementsAre(std::chrono::minutes(10)));
  EXPECT_FALSE(xml::find(cib(), "track_record", "route"));
}

TEST_F(SparedNodes, DeletedResource_IsStoppedAlthoughItsRecordIsLost) {
  add_route("right");
  delete_route();
  refresh("route", 2);
  run();
  EXPECT_THAT(routes_, IsEmpty());
}

TEST_F(SparedNodes, DeletedResource_KeepsRunningIfItWasCleanedUpInMaintenance) {
  add_route("right");
  set_maintenance("true");
  delete_route();
  refresh("route", 2);
  set_maintenance("false");
  EXPECT_EQ(routes_, Ids{2});
}

TEST_F(SparedNodes, DeletedResource_LosesItsClaimWithItsNode) {
  add_route("right");
  set_maintenance("true");
  stop_manager(2);
  change("cib_delete", "resources", "<primitive id='web'/>");
  delete_route();
  power_off({2});
  ASSERT_EQ(claims_of("route"), Names{"node2"});
  list({1, 3});
  event::RemoveNodeCall removal;
  removal.name = "node2";
  group_.handle(1, removal);
  EXPECT_THAT(claims_of("route"), IsEmpty());
}

TEST_F(SparedNodes, StoppedNode_KeepsItsServiceAfterTheMaintenance) {
  set_maintenance("true");
  stop_manager(2);
  set_maintenance("false");
  EXPECT_EQ(attribute(2, std::string(model::kKeptServicesAttribute)), "web");
  start_managers({2});
  EXPECT_THAT(fenced_, IsEmpty());
  EXPECT_EQ(web_, Ids{2});
  EXPECT_EQ(web_stops_, 0);
  EXPECT_EQ(attribute(2, std::string(model::kKeptServicesAttribute)), "");
}

TEST_F(SparedNodes, StoppedNode_LosesItsServiceWhenAPersonConfirmsThatItIsOff) {
  set_maintenance("true");
  stop_manager(2);
  set_maintenance("false");
  power_off({2});
  EXPECT_THAT(web_, IsEmpty());
  group_.handle(1, event::FenceObserved{"node2", "off", true, "node1", true});
  run();
  EXPECT_THAT(web_, SizeIs(1));
}

TEST_F(SparedNodes, EndOfMaintenance_KeepsAFailureSoThatACorrectionEndsItsBan) {
  refusing_ = {"start"};
  add_route("wrong");
  set_maintenance("true");
  set_maintenance("false");
  edit_route("right");
  run();
  EXPECT_THAT(routes_, SizeIs(1));
  EXPECT_EQ(attribute(2, "fail-count-route.start_0"), "");
}

TEST_F(SparedNodes, EndOfATransientMaintenance_FindsAServiceThatWasMoved) {
  set_attribute(2, "maintenance", "true");
  web_ = {3};
  set_attribute(2, "maintenance", "false");
  EXPECT_EQ(web_, Ids{2});
}

}  // namespace
}  // namespace systole::crmd
