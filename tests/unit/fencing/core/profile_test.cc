#include <gmock/gmock.h>

#include "fencing/core/profile.h"
#include "fencing/core/turn_needs.h"
#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using namespace std::chrono_literals;

Device with_agent(const std::string& agent, std::map<std::string, std::string> profile = {}) {
  Device device = make_device(agent, "n1 n2");
  device.agent = agent;
  device.profile = std::move(profile);
  return device;
}

Schedule schedule_with(const std::vector<Device>& devices) {
  return make_schedule(15s, turn_needs(make_configuration(2, {}), devices));
}

TEST(Profile, HasDefaultsByAgent_WhichValidSettingsOverride) {
  EXPECT_TRUE(profile_of(with_agent("fence_apc")).has_one_session());
  EXPECT_FALSE(profile_of(with_agent("fence_apc", {{"fence-sessions", "4"}})).has_one_session());
  EXPECT_EQ(profile_of(with_agent("fence_aws", {{"fence-answer-time", "3s"}})).answer_time, 3s);
  for (const char* invalid : {"", "soon", "-5s", "0"}) {
    EXPECT_EQ(profile_of(with_agent("fence_aws", {{"fence-answer-time", invalid}})).answer_time,
              15s);
  }
}

TEST(Profile, RaisesTheTimeout_OnlyForASlowDeviceWithoutItsOwn) {
  EXPECT_EQ(power_timeout(with_agent("fence_ipmilan"), Action::kOff, 5s), 5s);
  Device cloud = with_agent("fence_aws");
  EXPECT_EQ(power_timeout(cloud, Action::kOff, 60s), 480s);
  EXPECT_EQ(power_timeout(cloud, Action::kOff, 600s), 600s);
  cloud.parameters["pcmk_off_timeout"] = "100s";
  EXPECT_EQ(power_timeout(cloud, Action::kOff, 60s), 100s);
}

TEST(Profile, StretchesTheSchedule_OnlyForDevicesThatNeedIt) {
  EXPECT_EQ(schedule_with({with_agent("fence_ipmilan")}), (Schedule{7500ms, 15s}));
  EXPECT_GT(schedule_with({with_agent("fence_ipmilan", {{"fence-power-off-time", "25s"}})}).turn,
            27s);
  EXPECT_GT(schedule_with({with_agent("fence_kdump"), with_agent("fence_ipmilan")}).lead, 60s);
}

TEST(DeviceFaults, SurviveTheAttribute_WithoutWhatCannotBeRead) {
  const std::vector<DeviceFault> faults = {{DeviceFault::Kind::kWrong, "f", "n2", "it  says off"},
                                           {DeviceFault::Kind::kFailing, "g", "n1", "no route"}};
  EXPECT_EQ(parse_faults_value("later a b c||wrong f|" + faults_value(faults)), faults);
  EXPECT_THAT(parse_faults_value(faults_value({{{}, "f", "n1", "a|wrong g n2 b"}})),
              testing::SizeIs(1));
  EXPECT_THAT(parse_faults_value("wrong f \t reason"), testing::IsEmpty());
}

}  // namespace

}  // namespace systole::fencing::test
