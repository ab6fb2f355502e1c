// A node whose cluster manager is stopped in maintenance keeps its services.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/crmd/core/changing_cluster.h"

namespace systole::crmd {
namespace {

using testing::IsEmpty;

constexpr const char* kMaintenance =
    "<node id='3'><instance_attributes id='a'><nvpair id='m' name='maintenance' value='true'/>"
    "</instance_attributes></node>";

/// The service runs on node3. All nodes have sbd, and the cluster fences by watchdog.
class GuardedNode : public ChangingCluster {
 protected:
  GuardedNode() {
    for (const std::uint32_t node : {1U, 2U, 3U}) group_.watchdogs[node] = std::chrono::seconds(5);
    create(3, "node3");
    group_.ask(1, Group::option("stonith-watchdog-timeout", "10"));
  }

  void keep_service() { change("cib_modify", "nodes", kMaintenance); }
  void lose_others() {
    quorate_ = false;
    power_off({1, 2});
  }
};

TEST_F(GuardedNode, IsReset_ItIsCutOffAndWouldKeepAService) {
  keep_service();
  lose_others();
  stop_manager(3);
  EXPECT_EQ(reset_, Ids{3}) << "the others take it for reset, and start the service";
}

TEST_F(GuardedNode, IsReset_TheTimeoutIsDerivedFromItsWatchdog) {
  group_.ask(1, Group::option("stonith-watchdog-timeout", "-1"));
  keep_service();
  lose_others();
  stop_manager(3);
  EXPECT_EQ(reset_, Ids{3});
}

TEST_F(GuardedNode, Stops_ItIsCutOffAndHasStoppedItsServices) {
  lose_others();
  stop_manager(3);
  EXPECT_THAT(web_, IsEmpty());
  EXPECT_THAT(reset_, IsEmpty());
}

TEST_F(GuardedNode, Stops_ItHasStoppedItsServicesAfterARefresh) {
  group_.handle(3, event::ShutdownRequested{});
  event::ResourceCall call;
  call.request.task = ResourceRequest::Task::kForget;
  call.request.resource = "web";
  call.request.node = "node1";
  group_.handle(3, call);
  lose_others();
  EXPECT_THAT(web_, IsEmpty());
  EXPECT_THAT(reset_, IsEmpty());
}

TEST_F(GuardedNode, KeepsItsService_ItHasQuorum) {
  keep_service();
  power_off({1});
  stop_manager(3);
  EXPECT_THAT(reset_, IsEmpty());
}

TEST_F(GuardedNode, IsMarkedInTheConfiguration_WhileItKeepsAService) {
  const auto is_marked = [&] {
    return static_cast<bool>(
        entry("3").first_child("instance_attributes", "systole-kept-services-1-3"));
  };
  keep_service();
  stop_manager(3);
  EXPECT_TRUE(is_marked());
  start_managers({3});
  EXPECT_FALSE(is_marked());
}

TEST_F(GuardedNode, KeepsItsService_TheOthersHaveStoppedCleanly) {
  keep_service();
  stop_manager(1);
  stop_manager(2);
  lose_others();
  stop_manager(3);
  EXPECT_THAT(reset_, IsEmpty());
}

TEST_F(GuardedNode, KeepsItsService_TheClusterDoesNotFenceByWatchdog) {
  group_.ask(1, Group::option("stonith-watchdog-timeout", "0"));
  keep_service();
  lose_others();
  stop_manager(3);
  EXPECT_THAT(reset_, IsEmpty());
}

}  // namespace
}  // namespace systole::crmd
