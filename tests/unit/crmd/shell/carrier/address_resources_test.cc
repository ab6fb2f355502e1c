#include "crmd/shell/carrier/address_resources.h"

#include <gtest/gtest.h>

#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

std::string address_xml(const std::string& id, const std::string& more) {
  return "<primitive id='" + id +
         "' class='ocf' provider='systole' type='ip'><instance_attributes>" + more +
         "<nvpair name='ip' value='192.0.2.1'/></instance_attributes></primitive>";
}

TEST(AddressResources, OnlyThoseWithCertainParametersAreRead) {
  const auto document = xml::Document::parse(
      "<cib><configuration><resources><group id='g'>"
      "<meta_attributes><nvpair name='stateless' value='true'/></meta_attributes>" +
      address_xml("plain", "<nvpair name='nic' value='eth1:web'/>") +
      address_xml("ruled", "<rule/>") +
      address_xml("unchecked", "<nvpair name='check_carrier' value='false'/>") +
      address_xml("invalid", "<nvpair name='ip' value='web'/>") +
      "</group></resources></configuration></cib>");
  ASSERT_TRUE(document);
  const std::vector<AddressResource> found = read_address_resources(document->root());
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].id, "plain");
  EXPECT_EQ(found[0].nic, "eth1");
  EXPECT_FALSE(found[0].needs_fencing);
}

TEST(AddressResources, NeedFencing_UnlessTheClusterOrTheResourceWaivesIt) {
  const auto needs_fencing = [](const std::string& enabled, const std::string& required) {
    const auto document = xml::Document::parse(
        "<cib><configuration><crm_config><cluster_property_set>"
        "<nvpair name='stonith-enabled' value='" +
        enabled + "'/></cluster_property_set></crm_config><resources>" + address_xml("a", "") +
        "</resources><rsc_defaults><meta_attributes><nvpair name='requires' value='" + required +
        "'/></meta_attributes></rsc_defaults></configuration></cib>");
    return read_address_resources(document->root()).at(0).needs_fencing;
  };
  EXPECT_TRUE(needs_fencing("true", "fencing"));
  EXPECT_FALSE(needs_fencing("false", "fencing"));
  EXPECT_FALSE(needs_fencing("true", "quorum"));
  EXPECT_FALSE(needs_fencing("true", "nothing"));
}

TEST(AddressResources, NeedFencing_WhereThePlannerIgnoresStateless) {
  const auto needs_fencing = [](const std::string& tag, const std::string& more) {
    const auto document = xml::Document::parse(
        "<cib><configuration><resources><" + tag +
        "><meta_attributes><nvpair name='stateless' value='true'/>" + more + "</meta_attributes>" +
        address_xml("a", "") + "</" + tag + "></resources></configuration></cib>");
    return read_address_resources(document->root()).at(0).needs_fencing;
  };
  EXPECT_FALSE(needs_fencing("group", ""));
  EXPECT_TRUE(needs_fencing("clone", ""));
  EXPECT_TRUE(needs_fencing("group", "<nvpair name='requires' value='fencing'/>"));
  EXPECT_TRUE(needs_fencing("group", "<nvpair name='allow-migrate' value='true'/>"));
}

TEST(AddressResources, AnAddressLeaves_OnlyForANodeThatCanServeIt) {
  const AddressResource address{.id = "a"};
  const NodeCarriers cut{.lacking = {"a"}};
  const NodeCarriers connected{.lacking = {"b"}};
  const NodeCarriers lost{.is_present = false};
  EXPECT_FALSE(should_keep_address(address, cut, {cut, connected}));
  EXPECT_TRUE(should_keep_address(address, cut, {cut, lost, {.is_standby = true}}));
  EXPECT_TRUE(should_keep_address(address, connected, {connected})) << "our report is stuck";
  EXPECT_TRUE(should_keep_address({.id = "a", .needs_fencing = false}, cut, {cut}));
  EXPECT_FALSE(should_keep_address({.id = "a", .needs_fencing = false}, cut, {lost}));
}

}  // namespace
}  // namespace systole::crmd
