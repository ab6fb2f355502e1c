#include "fencing/shell/permission.h"

#include <gtest/gtest.h>

#include <string>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::fencing {
namespace {

xml::Document make_cib(std::string_view enabled) {
  const std::string text = base::cat(
      "<cib><configuration><crm_config><cluster_property_set id='o'>"
      "<nvpair id='o1' name='enable-acl' value='",
      enabled,
      "'/></cluster_property_set></crm_config><nodes/><resources/><constraints/><acls>"
      "<acl_role id='reader'><acl_permission id='p1' kind='read' xpath='/cib'/></acl_role>"
      "<acl_role id='operator'><acl_permission id='p2' kind='write' xpath='//status'/></acl_role>"
      "<acl_role id='some'><acl_permission id='p3' kind='write'"
      " xpath=\"//node_state[@uname='n1']\"/></acl_role>"
      "<acl_target id='ann'><role id='reader'/></acl_target>"
      "<acl_target id='bob'><role id='operator'/></acl_target>"
      "<acl_target id='cyd'><role id='some'/></acl_target>"
      "</acls></configuration><status><node_state id='1' uname='n1'/>"
      "<node_state id='2' uname='n2'/></status></cib>");
  auto cib = xml::Document::parse(text);
  return std::move(cib).value();
}

TEST(FencePermission, IsEverybodys_WithoutAccessControl) {
  const xml::Document cib = make_cib("false");
  EXPECT_TRUE(may_fence(cib.root(), "ann", "n1"));
  EXPECT_TRUE(may_fence(cib.root(), "stranger", ""));
}

TEST(FencePermission, IsOfThoseWhoMayWriteTheNodesStatus) {
  const xml::Document cib = make_cib("true");
  EXPECT_FALSE(may_fence(cib.root(), "ann", "n1"));
  EXPECT_FALSE(may_fence(cib.root(), "stranger", "n1"));
  EXPECT_TRUE(may_fence(cib.root(), "bob", "n1"));
  EXPECT_TRUE(may_fence(cib.root(), "bob", "not seen yet"));
  EXPECT_TRUE(may_fence(cib.root(), "bob", ""));
  EXPECT_TRUE(may_fence(cib.root(), "cyd", "n1"));
  EXPECT_FALSE(may_fence(cib.root(), "cyd", "n2"));
  EXPECT_FALSE(may_fence(cib.root(), "cyd", ""));
  EXPECT_TRUE(may_fence(cib.root(), "root", "n2"));
  EXPECT_TRUE(may_fence(cib.root(), "hacluster", "n2"));
}

/// Ann may read the resources, bob all of them but passwords, cyd none.
constexpr std::string_view kDevices =
    "<cib><configuration><crm_config><cluster_property_set id='o'>"
    "<nvpair id='o1' name='enable-acl' value='true'/></cluster_property_set></crm_config><nodes/>"
    "<resources><template id='t' class='stonith' type='fence_x'><instance_attributes id='ti'>"
    "<nvpair id='t1' name='passwd' value='s'/></instance_attributes></template>"
    "<primitive id='own' class='stonith' type='fence_x'><instance_attributes id='i'>"
    "<nvpair id='i1' name='ip' value='a'/><nvpair id='i2' name='passwd' value='s'/>"
    "</instance_attributes></primitive>"
    "<primitive id='open' class='stonith' type='fence_x'><instance_attributes id='j'>"
    "<nvpair id='j1' name='ip' value='a'/></instance_attributes></primitive>"
    "<primitive id='derived' template='t'/>"
    "<group id='g'><primitive id='shared' class='stonith' type='fence_x'>"
    "<instance_attributes id-ref='i'/></primitive></group></resources><constraints/><acls>"
    "<acl_role id='reader'><acl_permission id='p1' kind='read' xpath='//resources'/></acl_role>"
    "<acl_role id='some'><acl_permission id='p2' kind='read' xpath='//resources'/>"
    "<acl_permission id='p3' kind='deny' xpath=\"//nvpair[@name='passwd']\"/></acl_role>"
    "<acl_target id='ann'><role id='reader'/></acl_target>"
    "<acl_target id='bob'><role id='some'/></acl_target>"
    "</acls></configuration><status/></cib>";

/// The devices whose parameters the user sees.
std::string seen(xml::Element cib, const std::string& user) {
  std::vector<QueryRow> rows;
  for (const char* id : {"own", "open", "derived", "shared", "unknown"}) {
    rows.emplace_back().device.id = id;
    rows.back().device.parameters = {{"passwd", "s"}};
  }
  hide_parameters(cib, user, rows);
  std::string ids;
  for (const QueryRow& row : rows) {
    if (!row.device.parameters.empty()) ids += row.device.id + " ";
  }
  return ids;
}

TEST(FencePermission, ParametersAreSeenByThoseWhoMayReadThemInTheCib) {
  const xml::Document cib = xml::Document::parse(kDevices).value().clone();
  EXPECT_EQ(seen(cib.root(), "ann"), "own open derived shared ");
  EXPECT_EQ(seen(cib.root(), "bob"), "open ");
  EXPECT_EQ(seen(cib.root(), "cyd"), "");
  EXPECT_EQ(seen(cib.root(), "root"), "own open derived shared unknown ");
  EXPECT_EQ(seen(xml::Element(), "ann"), "");
  EXPECT_EQ(seen(make_cib("false").root(), "cyd"), "own open derived shared unknown ");
  EXPECT_EQ(seen(make_cib("false").root(), "systole-dashboard"), "");
}

TEST(FencePermission, IsNotKnown_WithoutACib) {
  EXPECT_FALSE(may_fence(xml::Element(), "ann", "n1"));
  EXPECT_TRUE(may_fence(xml::Element(), "root", "n1"));
}

}  // namespace
}  // namespace systole::fencing
