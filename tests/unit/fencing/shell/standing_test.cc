#include "fencing/shell/standing.h"

#include <gtest/gtest.h>
#include <linux/rtnetlink.h>

#include "fencing/shell/service_network.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::fencing {
namespace {

/// The standing of n1, which runs a fence device, if n2's service has this latest operation.
Standing standing_beside(std::string_view operation, std::string_view standby = "off") {
  const auto cib = xml::Document::parse(base::cat(
      R"(<cib><configuration><nodes><node id="1" uname="n1"><instance_attributes id="a">
         <nvpair id="s" name="standby" value=")",
      standby, R"("/></instance_attributes></node><node id="2" uname="n2"/></nodes></configuration>
         <status><node_state id="1"><lrm><lrm_resources><lrm_resource id="f" class="stonith">
         <lrm_rsc_op operation="start" call-id="1" rc-code="0"/></lrm_resource></lrm_resources></lrm>
         </node_state><node_state id="2"><lrm><lrm_resources><lrm_resource id="web" class="ocf">
         <lrm_rsc_op call-id="12" rc-code="0" operation=")",
      operation, R"("/><lrm_rsc_op operation="monitor" call-id="9" rc-code="0"/></lrm_resource>
         </lrm_resources></lrm></node_state></status></cib>)"));
  return read_standing(cib->root(), "n1");
}

TEST(Standing, FollowsTheLatestOperationsAndTheStandby) {
  EXPECT_EQ(standing_beside("start"), Standing::kIdle);
  EXPECT_EQ(standing_beside("stop"), Standing::kServing);
  EXPECT_EQ(standing_beside("stop", "on"), Standing::kDrained);
}

TEST(ServiceNetwork, IsLost_OnlyWithTheLinkOfAServiceAddress) {
  std::vector<netlink::Link> links(2);
  std::vector<netlink::InterfaceAddress> own;
  for (const int i : {0, 1}) {
    links.at(i).index = i;
    links.at(i).name = base::cat("eth", i);
    const auto address = netlink::IpAddress::parse(i == 0 ? "192.0.2.11" : "198.51.100.1");
    own.push_back({address.value_or(netlink::IpAddress()), 24, i});
  }
  links[0].carrier = true;
  EXPECT_FALSE(lacks_service_network({}, links, own));
  EXPECT_FALSE(lacks_service_network({{"192.0.2.100", ""}, {"203.0.113.1", ""}}, links, own));
  EXPECT_TRUE(lacks_service_network({{"192.0.2.100", ""}, {"198.51.100.9", ""}}, links, own));
  EXPECT_TRUE(lacks_service_network({{"192.0.2.100", "eth1"}}, links, own));
  EXPECT_TRUE(lacks_service_network({{"192.0.2.100", ""}}, links, {}));
}

TEST(ServiceNetwork, AsksOnlyTheDefaultGatewayOfAServicesLink) {
  const auto ip = [](std::string_view text) {
    return netlink::IpAddress::parse(text).value_or(netlink::IpAddress());
  };
  const std::vector<netlink::Link> links = {
      {.index = 1, .name = "eth0", .kind = "", .mac = netlink::MacAddress{2}, .uses_arp = true}};
  const std::vector<netlink::InterfaceAddress> own = {{ip("192.0.2.100"), 24, 1},
                                                      {ip("192.0.2.11"), 24, 1}};
  std::vector<netlink::Route> routes = {
      {.destination = {}, .table = RT_TABLE_MAIN, .hops = {{1, ip("192.0.2.1")}}}};
  const std::vector<Gateway> found = service_gateways({{"192.0.2.100", ""}}, links, own, routes);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].address.text(), "192.0.2.1");
  EXPECT_EQ(found[0].asker.text(), "192.0.2.11");
  EXPECT_TRUE(service_gateways({{"198.51.100.9", ""}}, links, own, routes).empty());
  EXPECT_TRUE(service_gateways({{"192.0.2.1", ""}}, links, own, routes).empty());
  routes[0].prefix_length = 8;
  EXPECT_TRUE(service_gateways({{"192.0.2.100", ""}}, links, own, routes).empty());
}

}  // namespace
}  // namespace systole::fencing
