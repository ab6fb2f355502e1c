#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

/// A device that keeps nodes from their storage: each lets itself back in.
Device fabric(const std::string& hosts) {
  Device device = make_device("disk", hosts);
  device.agent = "fence_fabric";
  device.parameters["provides"] = "unfencing";
  device.capabilities = {
      .known = true, .reboot = false, .on = true, .automatic_on = true, .on_on_target = true};
  return device;
}

/// The same device as who starts it registers it.
Device started(const std::string& hosts) {
  Device device = fabric(hosts);
  device.parameters.erase("provides");
  device.capabilities = {};
  device.source = DeviceSource::kApi;
  return device;
}

Configuration fabric_and_power(unsigned count) {
  const std::string hosts = "n1 n2 n3";
  return make_configuration(count, {fabric(hosts), make_device("power", hosts)});
}

TEST(Unfencing, IsDoneByTheTarget_AfterTheDeviceWasStartedElsewhere) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U}) {
    cluster.start(node, make_configuration(2, {fabric("n1 n2")}));
  }
  cluster.run();
  cluster.give(1, DeviceRegistered{started("n1 n2")});
  cluster.fence(1, "n2", Action::kOn);
  cluster.run();
  EXPECT_THAT(cluster.runs, ElementsAre("n2 disk on n2"));
  EXPECT_EQ(cluster.state(1).devices.at("disk").device.parameter("provides"), "unfencing");
}

TEST(Unfencing, IsDoneByTheTarget_AfterItHasReturnedWithAnotherId) {
  FakeCluster cluster(1);
  Configuration configuration = make_configuration(2, {fabric("n1 n2")});
  for (const unsigned node : {1U, 2U}) cluster.start(node, configuration);
  cluster.run();
  cluster.crash(2);
  configuration.node_ids["n2"] = 3;
  cluster.start(3, configuration);
  cluster.state(3).self.name = "n2";
  cluster.run();
  EXPECT_EQ(node_number(cluster.state(1), "n2"), NodeNumber(3));
  cluster.client = "pacemaker-controld.1";
  cluster.fence(1, "n2", Action::kOn);
  cluster.run();
  ASSERT_THAT(cluster.replies, SizeIs(1));
  EXPECT_TRUE(cluster.replies.front().entry.result.ok());
}

TEST(Unfencing, DeviceOfAnotherAgentIsAnother_WhenItIsRegistered) {
  FakeCluster cluster(1);
  cluster.start(1, make_configuration(2, {fabric("n1 n2")}));
  cluster.run();
  Device other = started("n1 n2");
  other.agent = "fence_other";
  cluster.give(1, DeviceRegistered{other});
  const Device& device = cluster.state(1).devices.at("disk").device;
  EXPECT_FALSE(device.capabilities.known);
  EXPECT_EQ(device.parameter("provides"), "");
}

TEST(Unfencing, WaitsForTheTarget_WhateverOthersOffer) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U, 3U}) cluster.start(node, fabric_and_power(3));
  cluster.run();
  cluster.hanging = {3};
  cluster.fence(1, "n3", Action::kOn);
  while (cluster.state(1).answers_due.empty()) ASSERT_TRUE(cluster.step_once());
  cluster.hanging = {};
  cluster.run();
  EXPECT_THAT(cluster.runs, ElementsAre("n3 disk on n3"));
  ASSERT_THAT(cluster.replies, SizeIs(1));
  EXPECT_TRUE(cluster.replies[0].entry.result.ok());
}

TEST(Unfencing, Fails_WhenTheTargetSaysNothing) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U, 3U}) cluster.start(node, fabric_and_power(3));
  cluster.run();
  cluster.hanging = {3};
  cluster.fence(1, "n3", Action::kOn);
  cluster.run();
  EXPECT_THAT(cluster.runs, IsEmpty());
  ASSERT_THAT(cluster.replies, SizeIs(1));
  EXPECT_FALSE(cluster.replies[0].entry.result.ok());
}

TEST(Unfencing, GivesWayToFencing_WhileTheTargetSaysNothing) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U, 3U}) cluster.start(node, fabric_and_power(3));
  cluster.run();
  cluster.hanging = {3};
  cluster.fence(1, "n3", Action::kOn);
  while (cluster.state(1).answers_due.empty()) ASSERT_TRUE(cluster.step_once());
  const milliseconds before = cluster.now;
  cluster.fence(1, "n3", Action::kReboot);
  cluster.run();
  EXPECT_LT(cluster.now - before, milliseconds(1000));
  ASSERT_THAT(cluster.replies, SizeIs(2));
  EXPECT_FALSE(cluster.replies[0].entry.result.ok());
  EXPECT_TRUE(cluster.replies[1].entry.result.ok());
}

TEST(Unfencing, IsKilled_WhenItsTargetIsToBeFenced) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U, 3U}) cluster.start(node, fabric_and_power(3));
  cluster.run();
  cluster.behave = [](unsigned, const RunAgent&) {
    return AgentBehaviour{.duration = milliseconds(4000), .result = success()};
  };
  cluster.fence(1, "n3", Action::kOn);
  while (cluster.working_on().empty()) ASSERT_TRUE(cluster.step_once());
  cluster.fence(1, "n3", Action::kOff);
  cluster.run();
  ASSERT_THAT(cluster.replies, SizeIs(2));
  EXPECT_EQ(cluster.replies[0].entry.result.status, ExecutionStatus::kCancelled);
  EXPECT_THAT(cluster.operations_with_success, ElementsAre(cluster.replies[1].entry.id));
}

TEST(Unfencing, WithoutAResult_MakesTheFencingRepeatAfterItsTimeout) {
  for (const bool has_ended : {false, true}) {
    FakeCluster cluster(1);
    for (unsigned node : {1U, 2U, 3U})
      cluster.start(node, make_configuration(3, {fabric("n1 n2 n3")}));
    cluster.run();
    std::vector<milliseconds> offs;
    cluster.behave = [&](unsigned, const RunAgent& run) {
      if (run.action == Action::kOff) offs.push_back(cluster.now);
      return AgentBehaviour{.duration = milliseconds(4000), .result = success()};
    };
    cluster.fence(1, "n3", Action::kOn);
    while (cluster.working_on().empty()) ASSERT_TRUE(cluster.step_once());
    const milliseconds unfencing_ends = cluster.now + FenceOrder().timeout;
    if (has_ended) cluster.run();
    cluster.partition({{1, 2}, {3}});
    const Token fencing = cluster.fence(1, "n3", Action::kOff);
    cluster.run();
    ASSERT_THAT(offs, SizeIs(has_ended ? 1 : 2));
    EXPECT_TRUE(has_ended || offs.back() > unfencing_ends);
    EXPECT_EQ(cluster.replies.back().token, fencing);
    EXPECT_TRUE(cluster.replies.back().entry.result.ok());
  }
}

TEST(Unfencing, SwitchesOnThroughOthers_WhenTheTargetIsOff) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U}) cluster.start(node, fabric_and_power(3));
  cluster.run();
  cluster.fence(1, "n3", Action::kOn);
  cluster.run();
  EXPECT_THAT(cluster.runs, ElementsAre("n1 power on n3"));
}

TEST(Unfencing, ForTheCluster_WaitsForAFencerThatHasNotJoinedYet) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U}) cluster.start(node, fabric_and_power(3));
  cluster.run();
  cluster.client = "pacemaker-controld.17";
  cluster.fence(1, "n3", Action::kOn);
  for (int i = 0; i < 6; ++i) cluster.step_once();
  cluster.start(3, fabric_and_power(3));
  cluster.run();
  EXPECT_THAT(cluster.runs, ElementsAre("n3 disk on n3"));
  ASSERT_THAT(cluster.replies, SizeIs(1));
  EXPECT_TRUE(cluster.replies[0].entry.result.ok());
}

TEST(Unfencing, WaitsUntilTheTargetKnowsItsDevices) {
  FakeCluster cluster(1);
  for (unsigned node : {1U, 2U}) cluster.start(node, fabric_and_power(3));
  Configuration unread;
  unread.read = false;
  cluster.start(3, unread);
  cluster.run();
  cluster.fence(1, "n3", Action::kOn);
  while (cluster.state(1).answers_due.empty()) ASSERT_TRUE(cluster.step_once());
  Configuration undescribed = fabric_and_power(3);
  undescribed.devices[0].capabilities = {};
  cluster.give(3, ConfigurationChanged{undescribed});
  EXPECT_THAT(cluster.state(3).checks, SizeIs(1)) << "it has not answered";
  cluster.give(3, AgentDescribed{.agent = "fence_fabric", .capabilities = fabric("").capabilities});
  cluster.run();
  EXPECT_THAT(cluster.runs, ElementsAre("n3 disk on n3"));
}

TEST(Unfencing, WaitsForNoDelayOfTheDevice) {
  FakeCluster cluster(1);
  Device slow = make_device("power", "n2");
  slow.parameters["pcmk_delay_base"] = "3s";
  cluster.start(1, make_configuration(2, {slow}));
  cluster.run();
  cluster.fence(1, "n2", Action::kOn);
  cluster.run();
  EXPECT_EQ(cluster.now, milliseconds(100));
  FenceOrder order;
  order.delay = milliseconds(2000);
  cluster.fence(1, "n2", Action::kOn, order);
  cluster.run();
  EXPECT_EQ(cluster.now, milliseconds(2200)) << "who asks may want one";
}

/// Two fencers whose fabric device has a list of disks, and the lists that its agent has got.
class UnfencingVersions : public testing::Test {
 protected:
  UnfencingVersions() {
    cluster_.behave = [this](unsigned, const RunAgent& run) {
      disks_.push_back(run.input.at("devices"));
      return AgentBehaviour{};
    };
    for (unsigned node : {1U, 2U}) {
      cluster_.start(node, with_disks("sda"));
      read(node, 1, "sda");
    }
    cluster_.run();
  }

  static Configuration with_disks(const std::string& disks) {
    Device device = fabric("n1 n2");
    device.parameters["devices"] = disks;
    return make_configuration(2, {device});
  }

  void read(unsigned node, int epoch, const std::string& disks) {
    cluster_.give(node, ConfigurationChanged{with_disks(disks)});
    cluster_.give(node, VersionRead{{0, epoch}, disks});
  }

  /// The list of disks stands for the digest of the parameters.
  void unfence(int epoch, const std::string& disks = {}) {
    cluster_.fence(1, "n2", Action::kOn,
                   {.configuration = ConfigurationVersion{0, epoch}, .devices = disks});
  }

  bool succeeded() {
    cluster_.run();
    return !cluster_.replies.empty() && cluster_.replies.back().entry.result.ok();
  }

  FakeCluster cluster_{1};
  std::vector<std::string> disks_;
};

TEST_F(UnfencingVersions, TargetWaitsForTheConfigurationOfTheRequest) {
  read(1, 2, "sda,sdb");
  unfence(2);
  cluster_.later(2, milliseconds(10000), [this] { read(2, 2, "sda,sdb"); });
  EXPECT_TRUE(succeeded());
  EXPECT_THAT(disks_, ElementsAre("sda,sdb"));
}

TEST_F(UnfencingVersions, Fails_WhenTheTargetNeverGetsThatConfiguration) {
  read(1, 2, "sda,sdb");
  unfence(2);
  EXPECT_FALSE(succeeded());
  EXPECT_THAT(disks_, IsEmpty());
}

TEST_F(UnfencingVersions, Fails_WhenTheDeviceHasChangedSince) {
  read(2, 2, "sdb");
  unfence(1);
  EXPECT_FALSE(succeeded());
  EXPECT_THAT(disks_, IsEmpty());
}

TEST_F(UnfencingVersions, Fails_WhenTheTargetHasTheVersionOfAnotherPartition) {
  read(1, 2, "sdb");
  read(2, 5, "sda");
  unfence(2, "sdb");
  EXPECT_FALSE(succeeded());
  EXPECT_THAT(disks_, IsEmpty());
}

TEST_F(UnfencingVersions, IsNotMergedWithARunOfTheSameVersionFromAnotherPartition) {
  unfence(1, "sda");
  while (disks_.empty()) ASSERT_TRUE(cluster_.step_once());
  for (unsigned node : {1U, 2U}) read(node, 1, "sdb");
  unfence(1, "sdb");
  EXPECT_TRUE(succeeded());
  EXPECT_THAT(disks_, ElementsAre("sda", "sdb"));
}

TEST_F(UnfencingVersions, IgnoresLaterChangesOfOtherThings) {
  read(2, 5, "sda");
  unfence(1);
  EXPECT_TRUE(succeeded());
}

TEST_F(UnfencingVersions, Succeeds_AfterALowerVersionHasWon) {
  read(2, 9, "sdb");
  for (unsigned node : {1U, 2U}) read(node, 3, "sdb");
  unfence(3);
  EXPECT_TRUE(succeeded());
}

TEST_F(UnfencingVersions, IgnoresALateRegistrationWithTheOldParameters) {
  for (unsigned node : {1U, 2U}) read(node, 2, "sda,sdb");
  Device old = started("n1 n2");
  old.parameters["devices"] = "sda";
  cluster_.give(2, DeviceRegistered{old});
  unfence(2);
  EXPECT_TRUE(succeeded());
  EXPECT_THAT(disks_, ElementsAre("sda,sdb"));
}

TEST_F(UnfencingVersions, IsNotMergedWithARunForAnOlderConfiguration) {
  unfence(1);
  while (disks_.empty()) ASSERT_TRUE(cluster_.step_once());
  for (unsigned node : {1U, 2U}) read(node, 2, "sda,sdb");
  unfence(2);
  EXPECT_TRUE(succeeded());
  EXPECT_THAT(disks_, ElementsAre("sda", "sda,sdb"));
}

}  // namespace
}  // namespace systole::fencing::test
