#include "crmd/shell/remote/proxied_request.h"

#include <gtest/gtest.h>

#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

base::Result<std::string> adapted(const std::string& service, const std::string& user,
                                  const std::string& text) {
  const xml::Document message = xml::Document::parse(text).value();
  return adapt({.service = service, .node = "far", .user = user, .message = message.root()});
}

TEST(ProxiedRequest, WhoAsksWhereItIs_IsToldOfTheRemoteNode) {
  EXPECT_EQ(*adapted("crmd", "root", R"(<m crm_task="node-info"/>)"),
            R"(<m crm_task="node-info" uname="far"/>)");
  EXPECT_EQ(*adapted("crmd", "root", R"(<m crm_task="node-info" id="1"/>)"),
            R"(<m crm_task="node-info" id="1"/>)");
}

TEST(ProxiedRequest, AttributesWithoutANode_AreTheRemoteNodes) {
  EXPECT_EQ(*adapted("attrd", "root", R"(<a task="update" attr_name="x"/>)"),
            R"(<a task="update" attr_name="x" attr_host="far"/>)");
  EXPECT_EQ(*adapted("attrd", "root",
                     R"(<a><op task="update-both"/><op task="update" attr_host="n1"/></a>)"),
            R"(<a><op task="update-both" attr_host="far"/><op task="update" attr_host="n1"/></a>)");
}

TEST(ProxiedRequest, QueriesAndClearingsWithoutANode_AreAboutAll) {
  for (const std::string text :
       {R"(<a task="query" attr_name="x"/>)", R"(<a task="clear-failure"/>)"}) {
    EXPECT_EQ(*adapted("attrd", "root", text), text);
  }
}

TEST(ProxiedRequest, ActsForItsUser) {
  EXPECT_EQ(*adapted("cib_rw", "ann", R"(<cib_command cib_user="root"/>)"),
            R"(<cib_command cib_user="ann"/>)");
  EXPECT_EQ(*adapted("crmd", "ann", R"(<m crm_task="ping"/>)"),
            R"(<m crm_task="ping" crm_user="ann"/>)");
}

TEST(ProxiedRequest, ActsForItsUser_InEachChangeOfAMessage) {
  EXPECT_EQ(*adapted("attrd", "ann",
                     R"(<a task="query" attr_user="root"><op task="query" attr_user="root"/>)"
                     R"(<op task="query"/><any task="query" attr_user="root"/></a>)"),
            R"(<a task="query" attr_user="ann"><op task="query" attr_user="ann"/>)"
            R"(<op task="query"/><any task="query" attr_user="ann"/></a>)");
}

TEST(ProxiedRequest, OrdinaryUsers_DoNotGetOurRights) {
  EXPECT_FALSE(adapted("stonith-ng", "ann", "<m/>").ok());
  EXPECT_FALSE(adapted("crmd", "ann", R"(<m crm_task="lrm_fail"/>)").ok());
}

TEST(ProxiedRequest, EndsNoDaemonHere) {
  EXPECT_FALSE(adapted("pacemakerd", "root", R"(<m crm_task="quit"/>)").ok());
  EXPECT_FALSE(adapted("crmd", "root", R"(<m crm_task="start_shutdown"/>)").ok());
}

}  // namespace
}  // namespace systole::crmd
