#include "crmd/admin/cli/check/switch_rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

using testing::ElementsAre;
using testing::Field;

TEST(SwitchRules, NameResourcesThatSystoleCannotRun_AlsoThroughATemplate) {
  const auto cib = xml::Document::parse(
      "<cib><configuration><resources><template id='t' class='nagios'/><group id='g'>"
      "<primitive id='a' template='t'/><primitive id='b' class='ocf'/></group>"
      "<primitive id='c' class='upstart'/><primitive id='d' template='missing'/>"
      "<bundle id='e'><rkt/></bundle><bundle id='f'><podman/></bundle>"
      "</resources></configuration></cib>");
  EXPECT_THAT(find_unsupported_resources(cib->root()),
              ElementsAre(Field(&Finding::subject, "a"), Field(&Finding::subject, "c"),
                          Field(&Finding::subject, "e")));
}

TEST(SwitchRules, NameAPropertyThatOnlySystoleWouldObey) {
  const auto findings_at = [](std::string_view feature_set) {
    const auto cib = xml::Document::parse(base::cat(
        "<cib crm_feature_set='", feature_set,
        "'><configuration><crm_config><cluster_property_set>",
        "<nvpair name='fencing-enabled' value='false'/><nvpair name='stonith-action' value='off'/>"
        "<nvpair id-ref='x'/></cluster_property_set></crm_config></configuration></cib>"));
    return find_ignored_properties(cib->root());
  };
  EXPECT_THAT(findings_at("3.20.1"), ElementsAre(Field(&Finding::subject, "fencing-enabled")));
  EXPECT_TRUE(findings_at("3.20.5").empty());
}

TEST(SwitchRules, NameACertificate_OnlyIfItIsSet) {
  for (const char* text : {"", "# PCMK_ca_file=/x\n", "PCMK_ca_file=\"\"\r\n", "PCMK_ca_file\n"}) {
    EXPECT_TRUE(find_unsupported_settings("f", text).empty()) << text;
  }
  EXPECT_THAT(find_unsupported_settings("f", "A=1\r\n  PCMK_cert_file = '/x'"),
              ElementsAre(Field(&Finding::subject, "PCMK_cert_file")));
}

TEST(SwitchRules, CompareOnlyActionsThatDisturb) {
  const char* const migration =
      "<rsc_op operation='migrate_to' on_node='n'><primitive id='v'/>"
      "<attributes CRM_meta_migrate_target='m'/></rsc_op>";
  std::string graph;
  for (const char* action :
       {"<rsc_op operation='start' on_node='n'><primitive id='a:1'/></rsc_op>",
        "<rsc_op operation='start' on_node='n'><primitive id='a:2'/></rsc_op>",
        "<rsc_op operation='monitor' on_node='n'><primitive id='a'/></rsc_op>",
        "<pseudo_event operation='stop'/>", migration,
        "<crm_event operation='stonith' on_node='o'><attributes/></crm_event>"}) {
    graph += base::cat("<synapse><action_set>", action, "</action_set></synapse>");
  }
  const auto document = xml::Document::parse(base::cat("<graph>", graph, "</graph>"));
  EXPECT_THAT(disruptive_actions(document->root()),
              ElementsAre("fence o", "migrate v to m", "start a on n", "start a on n"));
}

TEST(SwitchRules, ADifferenceIsAnError_OnlyIfItActsAtTheSwitch) {
  EXPECT_TRUE(find_plan_difference({"", {"stop a on n"}, {"stop a on n"}}).empty());
  const Finding now = find_plan_difference({"", {}, {"stop a on n"}}).at(0);
  EXPECT_EQ(now.severity, Severity::kError);
  EXPECT_THAT(now.problem, testing::EndsWith("differ. Only Systole would stop a on n."));
  const Finding later = find_plan_difference({"n", {"fence n", "start a on m"}, {"fence n"}}).at(0);
  EXPECT_EQ(later.severity, Severity::kWarning);
  EXPECT_THAT(later.problem, testing::EndsWith("differ. Only Pacemaker would start a on m."));
}

}  // namespace
}  // namespace systole::crmd::check_command
