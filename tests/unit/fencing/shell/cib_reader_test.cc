#include "fencing/shell/cib_reader.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::fencing {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

Configuration read(const std::string& inside, const std::string& local = "n1") {
  const auto cib = xml::Document::parse(
      base::cat("<cib><configuration>", inside, "</configuration><status/></cib>"));
  EXPECT_TRUE(cib.ok());
  return read_configuration(cib->root(), local);
}

std::vector<std::string> devices(const std::string& inside, const std::string& local = "n1") {
  std::vector<std::string> ids;
  for (const Device& device : read(inside, local).devices) ids.push_back(device.id);
  return ids;
}

constexpr const char* kNodes =
    "<nodes><node id='1' uname='n1'><instance_attributes id='a'>"
    "<nvpair id='b' name='rack' value='3'/></instance_attributes></node>"
    "<node id='2' uname='n2'/></nodes>";
const std::string kDevice =
    "<resources><primitive id='f' class='stonith' type='fence_x'/></resources>";

TEST(CibReader, PrefersTheNewerSpellingOfTheWatchdogTimeout) {
  const Configuration configuration = read(
      "<crm_config><cluster_property_set id='s'><nvpair name='stonith-watchdog-timeout' value='5'/>"
      "<nvpair name='fencing-watchdog-timeout' value='10'/></cluster_property_set></crm_config>");
  EXPECT_EQ(configuration.watchdog_timeout.fixed, milliseconds(10000));
}

TEST(CibReader, GivesTwoNodesTurns_UnlessSomethingElseDecidesTheirRace) {
  const auto turn = [](const std::string& parameter, const std::string& property = "") {
    return read(base::cat("<crm_config><cluster_property_set id='s'>", property,
                          "</cluster_property_set></crm_config>", kNodes,
                          "<resources><primitive id='f' class='stonith' type='fence_x'>"
                          "<instance_attributes id='i'>",
                          parameter, "</instance_attributes></primitive></resources>"))
        .turn.count();
  };
  EXPECT_EQ(turn(""), 15000);
  EXPECT_EQ(turn("<nvpair name='pcmk_delay_base' value='5'/>"), 15000);
  EXPECT_EQ(turn("", "<nvpair name='priority-fencing-delay' value='9'/>"), 15000)
      << "no priorities";
  EXPECT_EQ(turn("<nvpair name='pcmk_delay_base' value='n1:5'/>"), 0);
  EXPECT_EQ(turn("<nvpair name='pcmk_delay_max' value='5'/>"), 0);
  EXPECT_EQ(turn("<nvpair name='pcmk_host_list' value='n1'/>"), 0);
  EXPECT_EQ(turn("", "<nvpair name='two-node-fencing-delay' value='0'/>"), 0);
  EXPECT_EQ(turn("", "<nvpair name='stonith-enabled' value='false'/>"), 0);
}

TEST(CibReader, KnowsTheLibvirtHostsOfOtherNodes) {
  const Configuration configuration = read(base::cat(
      kNodes,
      "<resources><primitive id='f' class='stonith' type='fence_virsh'/></resources>"
      "<constraints><rsc_location id='l' rsc='f' node='n1' score='-INFINITY'/></constraints>"));
  EXPECT_THAT(configuration.devices, IsEmpty());
  EXPECT_THAT(configuration.libvirt_hosts, SizeIs(1));
}

TEST(CibReader, TakesPrimitivesOfClassStonith_WithTheirParameters) {
  const Configuration configuration = read(
      "<resources><primitive id='web' class='ocf' provider='x' type='y'/>"
      "<group id='g'><primitive id='f' class='stonith' type='fence_x'>"
      "<instance_attributes id='i'><nvpair id='p' name='pcmk_host_list' value='n1 n2'/>"
      "</instance_attributes><meta_attributes id='m'><nvpair id='q' name='provides' "
      "value='unfencing'/></meta_attributes></primitive></group></resources>");
  ASSERT_THAT(configuration.devices, SizeIs(1));
  EXPECT_EQ(configuration.devices[0].agent, "fence_x");
  EXPECT_EQ(configuration.devices[0].parameter("pcmk_host_list"), "n1 n2");
  EXPECT_EQ(configuration.devices[0].parameter("provides"), "unfencing");
}

TEST(CibReader, TakesClassAndParametersFromATemplate) {
  const Configuration configuration = read(
      "<resources><template id='t' class='stonith' type='fence_x'><instance_attributes id='i'>"
      "<nvpair id='p' name='a' value='1'/><nvpair id='q' name='b' value='2'/>"
      "</instance_attributes></template><primitive id='f' template='t'><instance_attributes "
      "id='j'><nvpair id='r' name='a' value='9'/></instance_attributes></primitive></resources>");
  ASSERT_THAT(configuration.devices, SizeIs(1));
  EXPECT_EQ(configuration.devices[0].parameter("a"), "9");
  EXPECT_EQ(configuration.devices[0].parameter("b"), "2");
}

TEST(CibReader, SaysWhetherWatchdogsCount_AndWhetherAResourceSpeaksForThem) {
  const std::string options =
      "<crm_config><cluster_property_set id='o'><nvpair id='t' name='stonith-watchdog-timeout' "
      "value='12s'/></cluster_property_set></crm_config>";
  EXPECT_EQ(read(options).watchdog_timeout.fixed, milliseconds(12000));
  EXPECT_FALSE(read(options + kDevice).watchdog_configured);
  EXPECT_EQ(read("").watchdog_timeout, base::WatchdogTimeout{});
  const Configuration stopped = read(
      "<resources><primitive id='watchdog' class='stonith' type='fence_watchdog'>"
      "<meta_attributes id='m'><nvpair id='r' name='target-role' value='Stopped'/>"
      "</meta_attributes></primitive></resources>");
  EXPECT_TRUE(stopped.watchdog_configured);
  EXPECT_TRUE(stopped.devices.empty());
}

TEST(CibReader, TakesTheLaterOfTwoSets_AsThePolicyEngineDoes) {
  const Configuration configuration = read(
      "<resources><primitive id='f' class='stonith' type='fence_x'>"
      "<instance_attributes id='i'><nvpair id='p' name='ip' value='old'/></instance_attributes>"
      "<instance_attributes id='j'><nvpair id='q' name='ip' value='new'/></instance_attributes>"
      "</primitive></resources>");
  ASSERT_THAT(configuration.devices, SizeIs(1));
  EXPECT_EQ(configuration.devices[0].parameter("ip"), "new");
}

TEST(CibReader, KeepsADeviceAsItIs_WhateverSetsSayOfOtherTimes) {
  const std::string rule =
      "<rule id='r'><date_expression id='d' operation='lt' end='2020'/></rule>";
  const Configuration configuration = read(base::cat(
      "<resources><primitive id='f' class='stonith' type='fence_x'>"
      "<instance_attributes id='i'><nvpair id='p' name='ip' value='usual'/></instance_attributes>"
      "<instance_attributes id='j'>",
      rule,
      "<nvpair id='q' name='ip' value='rare'/></instance_attributes>"
      "<meta_attributes id='m'><rule id-ref='r'/><nvpair id='t' name='target-role' "
      "value='Stopped'/>"
      "</meta_attributes></primitive></resources><constraints>"
      "<rsc_location id='l' rsc-pattern='.*' role='Promoted' node='n1' "
      "score='-INFINITY'/></constraints>"));
  ASSERT_THAT(configuration.devices, SizeIs(1));
  EXPECT_EQ(configuration.devices[0].parameter("ip"), "usual");
}

/// The devices of n1 in a cluster that is not symmetric, with this one location constraint.
std::vector<std::string> devices_permitted_by(const std::string& location) {
  return devices(
      base::cat("<crm_config><cluster_property_set id='o'><nvpair id='s' name='symmetric-cluster' "
                "value='false'/></cluster_property_set></crm_config>",
                kNodes,
                "<resources><template id='t' class='stonith' type='fence_x'/><primitive id='f' "
                "template='t'/><primitive id='g' class='stonith' type='fence_x'/></resources>"
                "<tags><tag id='power'><obj_ref id='g'/></tag></tags>"
                "<constraints><rsc_location id='l' ",
                location, "</rsc_location></constraints>"));
}

TEST(CibReader, FollowsConstraints_OfTagsTemplatesAndInvertedPatterns) {
  EXPECT_THAT(devices_permitted_by("rsc='power' node='n1' score='0'>"), ElementsAre("g"));
  EXPECT_THAT(devices_permitted_by("rsc='t' node='n1' score='0'>"), ElementsAre("f"));
  EXPECT_THAT(devices_permitted_by("rsc-pattern='!^f' node='n1' score='0'>"), ElementsAre("g"));
  EXPECT_THAT(devices_permitted_by("rsc-pattern='power' node='n1' score='0'>"), IsEmpty());
}

TEST(CibReader, ComparesInRules_AsThePolicyEngineDoes) {
  const auto permits = [](const std::string& test) {
    return !devices_permitted_by("rsc='g'><rule id='r' score='0'>" + test + "</rule>").empty();
  };
  EXPECT_TRUE(permits("<expression id='e' attribute='#uname' operation='eq' value='N1'/>"));
  EXPECT_TRUE(permits("<expression id='e' attribute='rack' operation='lt' value='10'/>"));
  EXPECT_FALSE(permits("<expression id='e' attribute='rack' operation='gt' value='10'/>"));
  EXPECT_TRUE(permits("<date_expression id='e' operation='gt' start='2020-01-01'/>"));
}

TEST(CibReader, LeavesOutStoppedDevices) {
  EXPECT_THAT(devices("<resources><primitive id='f' class='stonith' type='fence_x'>"
                      "<meta_attributes id='m'><nvpair id='p' name='target-role' value='Stopped'/>"
                      "</meta_attributes></primitive></resources>"),
              IsEmpty());
}

TEST(CibReader, LeavesOutDevices_ThatMayNotRunHere) {
  const std::string ban = kDevice +
                          "<constraints><rsc_location id='l' rsc='f' node='n1' score='-INFINITY'/>"
                          "</constraints>";
  EXPECT_THAT(devices(ban, "n1"), IsEmpty());
  EXPECT_THAT(devices(ban, "n2"), ElementsAre("f"));
  const std::string by_rule =
      kNodes + kDevice +
      "<constraints><rsc_location id='l' rsc='f'><rule id='r' score='-INFINITY'>"
      "<expression id='e' attribute='rack' operation='eq' value='3'/></rule></rsc_location>"
      "</constraints>";
  EXPECT_THAT(devices(by_rule, "n1"), IsEmpty());
  EXPECT_THAT(devices(by_rule, "n2"), ElementsAre("f"));
}

TEST(CibReader, NeedsAPermission_WhenTheClusterIsNotSymmetric) {
  const std::string asymmetric =
      "<crm_config><cluster_property_set id='c'><nvpair id='s' name='symmetric-cluster' "
      "value='false'/></cluster_property_set></crm_config>" +
      kDevice +
      "<constraints><rsc_location id='l' rsc-pattern='^f' node='n2' score='100'/>"
      "</constraints>";
  EXPECT_THAT(devices(asymmetric, "n1"), IsEmpty());
  EXPECT_THAT(devices(asymmetric, "n2"), ElementsAre("f"));
}

TEST(CibReader, DoesNotForbidADevice_ForARuleAboutTimes) {
  EXPECT_THAT(devices(kDevice + "<constraints><rsc_location id='l' rsc='f'><rule id='r' "
                                "score='-INFINITY'><date_expression id='d' operation='gt' "
                                "start='2001-01-01'/></rule></rsc_location></constraints>"),
              ElementsAre("f"));
}

TEST(CibReader, DoesNotForbidADevice_ForAnAttributeOfTheStatus) {
  const auto banned_without = [](std::string_view attribute) {
    return base::cat(kNodes, kDevice,
                     "<constraints><rsc_location id='l' rsc='f'><rule id='r' score='-INFINITY'>"
                     "<expression id='e' operation='not_defined' attribute='",
                     attribute, "'/></rule></rsc_location></constraints>");
  };
  EXPECT_THAT(devices(banned_without("pingd"), "n2"), ElementsAre("f"));
  EXPECT_THAT(devices(banned_without("rack"), "n2"), IsEmpty());
}

TEST(CibReader, TakesLevelsAndNodes) {
  const Configuration configuration =
      read(std::string(kNodes) +
           "<fencing-topology><fencing-level id='1' target='n1' index='1' devices='a,b'/>"
           "<fencing-level id='2' target-pattern='^n' index='2' devices='c'/>"
           "<fencing-level id='3' target-attribute='rack' target-value='3' index='1' "
           "devices='d'/></fencing-topology>");
  ASSERT_THAT(configuration.levels, SizeIs(3));
  EXPECT_THAT(configuration.levels[0].devices, ElementsAre("a", "b"));
  EXPECT_EQ(configuration.levels[1].target.kind, LevelTarget::Kind::kPattern);
  EXPECT_EQ(configuration.levels[2].target.text(), "rack=3");
  EXPECT_EQ(configuration.node_ids.at("n2"), 2u);
  EXPECT_EQ(configuration.node_attributes.at("n1").at("rack"), "3");
}

TEST(CibReader, MakesNothingOfACibWithoutConfiguration) {
  const auto cib = xml::Document::parse("<cib/>");
  EXPECT_THAT(read_configuration(cib->root(), "n1").devices, IsEmpty());
}

}  // namespace
}  // namespace systole::fencing
