// Ways to a double start that were closed one by one before there was an interlock.
#include <iostream>

#include "tests/unit/crmd/core/interlock/scripted_cluster.h"

namespace systole::crmd {
namespace {

/// The steps of an administrator only ask for a change. The cluster acts on it in run().
class EarlierFix : public ScriptedCluster {
 protected:
  void TearDown() override {
    if (HasFailure()) std::cout << trace_;
  }

  static std::string meta(const std::string& name, const std::string& value = "true") {
    return base::cat("<meta_attributes id='meta-", name, "'><nvpair id='", name, "' name='", name,
                     "' value='", value, "'/></meta_attributes>");
  }
  static std::string primitive(const std::string& id, const std::string& service,
                               const std::string& inner = "") {
    return base::cat("<primitive id='", id, "' class='ocf' provider='test' type='", service, "'>",
                     inner, "</primitive>");
  }

  void place(const std::string& id, const std::string& node) {
    change("cib_modify", "constraints",
           base::cat("<rsc_location id='place-", id, "' rsc='", id, "' node='", node,
                     "' score='100'/>"));
  }
  void set_attribute(std::uint32_t node, const std::string& name, const std::string& value) {
    const std::string id = base::cat(name, "-", node);
    change("cib_modify", "nodes",
           base::cat("<node id='", node, "'><instance_attributes id='set-", id, "'><nvpair id='",
                     id, "' name='", name, "' value='", value, "'/></instance_attributes></node>"));
  }
  void refresh(const std::string& id, std::uint32_t node) {
    event::ResourceCall call;
    call.request.task = ResourceRequest::Task::kForget;
    call.request.resource = id;
    call.request.node = name_of(node);
    call.request.cib_only = std::ranges::count(members_, node) == 0;
    group_.handle(members_.front(), call);
  }

  void start_on(const std::string& id, const std::string& node, const std::string& inner = "") {
    place(id, node);
    change("cib_create", "resources", primitive(id, id, inner));
    run();
    EXPECT_TRUE(roles_[id].contains(node)) << id;
  }
  void promote_on_node2() {
    form(3);
    promotable_ = true;
    set_attribute(1, "master-db", "5");
    set_attribute(2, "master-db", "10");
    change("cib_create", "resources",
           base::cat("<clone id='all'>", meta("promotable"), primitive("db", "db"), "</clone>"));
    run();
    EXPECT_EQ(owners(), Names{"node2"});
  }
  void start_in_guest_on(const std::string& host) {
    form(3);
    guest_host_ = host;
    start_on("vm", host, meta("remote-node", "guest"));
    start_on("db", "guest");
  }
  void stop_in_maintenance(std::uint32_t node) {
    set_attribute(node, "maintenance", "true");
    group_.handle(node, event::ShutdownRequested{});
    release();
    EXPECT_EQ(std::ranges::count(members_, node), 0);
  }
  /// The service arrives on node2, but migrate_to reports a failure. The next plan is held.
  void fail_migration_from_node1() {
    form(3);
    start_on("db", "node1", meta("allow-migrate"));
    held_ = failing_ = {"migrate_to db node1"};
    place("db", "node2");
    run();
    held_ = {"plan"};
    run();
    EXPECT_EQ(owners(), Names{"node2"});
  }
  /// The node completes a round with the others, and its controller ends before its report.
  void join_without_report(const Ids& members, std::uint32_t node) {
    group_.hold_messages();
    regroup(members, {node}, {});
    for (int i = 0; i < 50 && !group_[members.front()].synchronized(); ++i) group_.deliver_some(1);
    group_.stop(node);
    group_.release_messages();
  }
  void release() {
    held_.clear();
    run();
  }
};

TEST_F(EarlierFix, PromotionAfterAFailedDemotion) {
  promote_on_node2();
  held_ = failing_ = {"demote db node2"};
  set_attribute(1, "master-db", "100");
  run();
  set_attribute(2, "maintenance", "true");
  release();
  EXPECT_EQ(owners(), Names{"node2"});
  set_attribute(2, "maintenance", "false");
  run();
  EXPECT_EQ(owners(), Names{"node1"});
}

TEST_F(EarlierFix, RefreshOfAStoppedNode) {
  form(3);
  start_on("db", "node2");
  stop_in_maintenance(2);
  refresh("db", 2);
  run();
  EXPECT_EQ(owners(), Names{"node2"});
}

TEST_F(EarlierFix, PendingNodeIsLostBeforeItsReport) {
  form(3);
  start_on("db", "node3");
  for (const std::uint32_t node : members_) group_.start(node);
  regroup({1, 2}, {1, 2}, {3}, event::LeaveReason::kProcessDown);
  run();
  join_without_report({1, 2, 3}, 3);
  regroup({1, 2}, {}, {3});
  place("db", "node1");
  run();
  EXPECT_EQ(owners(), Names{"node1"});
}

TEST_F(EarlierFix, RefreshOfAMigrationSource) {
  fail_migration_from_node1();
  refresh("db", 1);
  place("db", "node3");
  release();
  EXPECT_EQ(owners(), Names{"node3"});
}

TEST_F(EarlierFix, FencingOfAMigrationSource) {
  fail_migration_from_node1();
  power_off("node1");
  regroup({2, 3}, {}, {1});
  group_.pass(std::chrono::minutes(2));
  group_.handle(2, event::FenceObserved{"node1", "reboot", true, "node2"});
  place("db", "node3");
  release();
  EXPECT_EQ(owners(), Names{"node3"});
}

TEST_F(EarlierFix, MigrationTargetStopsInMaintenance) {
  fail_migration_from_node1();
  stop_in_maintenance(2);
  refresh("db", 1);
  run();
  EXPECT_EQ(owners(), Names{"node2"});
}

TEST_F(EarlierFix, FrozenPartitionUsesAFencedNode) {
  form(5);
  group_.ask(1, Group::option("no-quorum-policy", "freeze"));
  start_on("db", "node4");
  regroup({1, 2, 3, 4}, {}, {5});
  run();
  regroup({4}, {}, {1, 2, 3});
  group_.start(5, "second");
  regroup({4, 5}, {5}, {});
  run();
  place("db", "node5");
  run();
  regroup({1, 2, 3}, {}, {4});
  place("db", "node1");
  run();
  EXPECT_EQ(owners(), Names{"node1"});
}

TEST_F(EarlierFix, ControllerReturnsFromAPartitionAndDies) {
  form(5);
  group_.ask(1, Group::option("no-quorum-policy", "freeze"));
  start_on("db", "node4");
  // A frozen partition moves services only to nodes that already run one.
  start_on("web", "node5");
  regroup({4, 5}, {}, {1, 2, 3});
  place("db", "node5");
  run();
  ASSERT_EQ(owners(), Names{"node5"});
  regroup({5}, {}, {4});
  regroup({1, 2, 3}, {}, {4, 5});
  join_without_report({1, 2, 3, 5}, 5);
  regroup({1, 2, 3}, {}, {5}, event::LeaveReason::kProcessDown);
  group_.start(5);
  regroup({1, 2, 3, 5}, {5}, {});
  place("db", "node1");
  run();
  EXPECT_EQ(owners(), Names{"node1"});
}

TEST_F(EarlierFix, FencingOfAnEarlierBoot) {
  form(3);
  start_on("db", "node3");
  // An administrator's fencing resets node3, and the device takes minutes to say so.
  for (const std::uint32_t node : members_) group_.handle(node, event::FencingsInFlight{{"node3"}});
  power_off("node3");
  regroup({1, 2}, {}, {3});
  // The node starts the service at boot.
  roles_["db"]["node3"] = kStarted;
  group_.start(3, "second");
  regroup({1, 2, 3}, {3}, {});
  run();
  group_.pass(std::chrono::minutes(2));
  regroup({1, 2}, {}, {3});
  event::FenceObserved late{"node3", "reboot", true, "node1"};
  late.target_returned = true;
  for (const std::uint32_t node : members_) {
    group_.handle(node, late);
    group_.handle(node, event::FencingsInFlight{});
  }
  place("db", "node1");
  run();
  EXPECT_EQ(owners(), Names{"node1"});
}

TEST_F(EarlierFix, GuestOfAnUnprobedMachine) {
  start_in_guest_on("node2");
  held_ = {"monitor vm node2"};
  refresh("vm", 2);
  refresh("guest", 2);
  place("db", "node1");
  run();
  release();
  EXPECT_EQ(owners(), Names{"node1"});
}

TEST_F(EarlierFix, RenameWhileAStoppedNodeRunsIt) {
  form(3);
  start_on("db", "node2");
  stop_in_maintenance(2);
  change("cib_delete", "constraints", "<rsc_location id='place-db'/>");
  change("cib_delete", "resources", "<primitive id='db'/>");
  change("cib_create", "resources", primitive("renamed", "db"));
  run();
  EXPECT_EQ(owners(), Names{"node2"});
}

}  // namespace
}  // namespace systole::crmd
