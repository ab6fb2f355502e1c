// Real connections and firewalls are in tests/system/package/first_year.py.

#include "crmd/admin/cli/drill/reachability.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/xml/document.h"

namespace systole::crmd::drill_command {
namespace {

TEST(Reachability, TakesThePortsOfTheChecksOfTheSameService) {
  const auto configuration = xml::Document::parse(R"(<configuration><resources>
    <group id="web">
      <primitive id="web-address" class="ocf" provider="systole" type="ip">
        <instance_attributes><nvpair name="ip" value="192.0.2.100"/></instance_attributes>
      </primitive>
      <primitive id="web-check" class="ocf" provider="systole" type="url">
        <instance_attributes><nvpair name="url" value="https://shop.example/"/></instance_attributes>
      </primitive>
    </group>
    <primitive id="alone" class="ocf" provider="heartbeat" type="IPv6addr">
      <instance_attributes><nvpair name="ipv6addr" value="2001:db8::1/64"/></instance_attributes>
    </primitive>
  </resources></configuration>)");
  ASSERT_TRUE(configuration);
  EXPECT_THAT(find_addresses(configuration->root()),
              testing::ElementsAre(testing::FieldsAre("web-address", "192.0.2.100", Ports{443}),
                                   testing::FieldsAre("alone", "2001:db8::1", Ports{})));
}

TEST(Reachability, ANodeWithoutSshIsNotTakenForAFirewall) {
  const auto refuse = [](const std::string& node) -> base::Result<machines::Machine*> {
    return {base::Errc::kNotConnected, "no ssh to " + node};
  };
  const Reachability address({"web-address", "192.0.2.100", {80}}, "a", {"a", "b"}, refuse);
  const auto sentences = address.test_on("b");
  ASSERT_TRUE(sentences);
  EXPECT_THAT(*sentences,
              testing::ElementsAre("Not tested from another node: 192.0.2.100 on b (no ssh to a)"));
}

}  // namespace
}  // namespace systole::crmd::drill_command
