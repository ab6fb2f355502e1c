#include "crmd/tickler/service_addresses.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::tickler {
namespace {

using base::cat;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// `parameters` are "NAME=VALUE", separated by semicolons.
std::string primitive(std::string_view agent, std::string_view parameters) {
  const std::vector<std::string_view> name = base::split(agent, ":");
  std::string text = cat("<primitive id='r' class='ocf' provider='", name[0], "' type='", name[1],
                         "'><instance_attributes id='s'>");
  for (const std::string_view each : base::split(parameters, ";")) {
    const std::vector<std::string_view> pair = base::split(each, "=");
    text += cat("<nvpair id='p' name='", pair[0], "' value='", pair[1], "'/>");
  }
  return text + "</instance_attributes></primitive>";
}

std::vector<std::string> addresses_of(
    const std::string& resources,
    std::set<netlink::IpAddress> ServiceAddresses::*which = &ServiceAddresses::all) {
  const auto document = xml::Document::parse(
      cat("<configuration><resources>", resources, "</resources></configuration>"));
  const ServiceAddresses found = read_service_addresses(document->root());
  std::vector<std::string> texts;
  for (const netlink::IpAddress& each : found.*which) texts.push_back(each.text());
  return texts;
}

TEST(ServiceAddresses, ComeFromEachKnownAgent) {
  EXPECT_THAT(
      addresses_of(cat("<group id='g'>", primitive("systole:ip", "ip=192.0.2.1"),
                       primitive("heartbeat:IPaddr2", "ip=192.0.2.2;lvs_support=false"), "</group>",
                       primitive("heartbeat:IPv6addr", "ipv6addr=2001:DB8:0::3"),
                       primitive("heartbeat:IPaddr2", "ip=no address"),
                       primitive("heartbeat:Dummy", "ip=192.0.2.4"))),
      ElementsAre("192.0.2.1", "192.0.2.2", "2001:db8::3"));
}

TEST(ServiceAddresses, FollowTemplatesAndRules) {
  EXPECT_THAT(addresses_of(R"(
      <template id='t' class='ocf' provider='heartbeat' type='IPaddr2'/>
      <primitive id='r' template='t'>
        <instance_attributes id='a'><rule id='x' score='1'/>
          <nvpair id='a1' name='ip' value='192.0.2.1'/></instance_attributes>
        <instance_attributes id='b'><nvpair id='b1' name='ip' value='192.0.2.2'/></instance_attributes>
      </primitive>)"),
              ElementsAre("192.0.2.1", "192.0.2.2"));
}

TEST(ServiceAddresses, LeaveOutClonesAndDirectors) {
  EXPECT_THAT(addresses_of(cat(
                  "<clone id='c'>", primitive("heartbeat:IPaddr2", "ip=192.0.2.1"), "</clone>",
                  primitive("heartbeat:IPaddr2", "ip=192.0.2.2;lvs_support=1"),
                  primitive("systole:ip", "ip=192.0.2.3"),
                  primitive("systole:ip", "ip=2001:db8::3"), "<clone id='d'>",
                  primitive("systole:lvs", "service=192.0.2.3:80, [2001:db8::3]:80"), "</clone>")),
              IsEmpty());
}

TEST(ServiceAddresses, AreDefended_UnlessOtherHoldersAreExpected) {
  std::string stateless = primitive("systole:ip", "ip=192.0.2.3;run_arping=false");
  stateless.insert(stateless.rfind('<'),
                   "<meta_attributes id='m'><nvpair id='n' name='stateless' value='true'/>"
                   "</meta_attributes>");
  const auto document = xml::Document::parse(
      cat("<configuration><resources>", primitive("systole:ip", "ip=192.0.2.1;lvs_support=1"),
          primitive("heartbeat:IPaddr2", "ip=192.0.2.2;run_arping=false"), stateless,
          primitive("systole:ip", "ip=192.0.2.4;run_arping=false"),
          primitive("systole:ip", "ip=2001:db8::5;nodad=true"), "<clone id='c'>",
          primitive("systole:ip", "ip=192.0.2.6"), "</clone></resources></configuration>"));
  const ServiceAddresses found = read_service_addresses(document->root());
  std::vector<std::string> defended;
  for (const auto& [address, resource] : found.defended) defended.push_back(address.text());
  EXPECT_THAT(defended, ElementsAre("192.0.2.1", "192.0.2.2", "192.0.2.3"));
  EXPECT_EQ(found.every.size(), 6U);
}

TEST(ServiceAddresses, AreOnTheLoopbackOnlyIfTheResourceSaysSo) {
  EXPECT_THAT(addresses_of(cat(primitive("heartbeat:IPaddr2", "ip=192.0.2.1;nic=lo"),
                               primitive("heartbeat:IPaddr2", "ip=192.0.2.2;nic=eth0")),
                           &ServiceAddresses::on_loopback),
              ElementsAre("192.0.2.1"));
}

}  // namespace
}  // namespace systole::tickler
