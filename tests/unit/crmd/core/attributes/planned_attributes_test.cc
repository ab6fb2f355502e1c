#include "crmd/core/attributes/planned_attributes.h"

#include <string>

#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

bool is_read(const std::string& constraints, std::string_view name) {
  const auto cib = xml::Document::parse("<cib><configuration><constraints>" + constraints +
                                        "</constraints></configuration></cib>");
  return plans_may_read(cib->root(), name);
}

TEST(PlannedAttributes, AreThoseThatTheConfigurationOrThePolicyEngineNames) {
  const std::string rule =
      "<rsc_location><rule><expression attribute='pingd'/></rule></rsc_location>";
  EXPECT_TRUE(is_read(rule, "pingd"));
  EXPECT_FALSE(is_read(rule, "ping"));
  EXPECT_TRUE(is_read("<rsc_colocation node-attribute='rack'/>", "rack"));
  EXPECT_TRUE(
      is_read("<rsc_location><rule score-attribute='weight-%1'/></rsc_location>", "weight-db"));
  for (const char* name :
       {"#health-disk", "fail-count-db#start_0", "master-db:0", "standby", "terminate"}) {
    EXPECT_TRUE(is_read("", name)) << name;
  }
}

class AttributePlans : public PlannedGroup {
 protected:
  bool causes_plan(const std::string& name) {
    settle();
    event::AttributeCall call;
    call.request.name = name;
    call.request.value = "1";
    group_.handle(2, call);
    group_.handle(2, event::TimerFired{{TimerId::Kind::kCollected, 0}});
    EXPECT_NE(group_.cib(1).find(name), std::string::npos);
    group_.pass(std::chrono::minutes(1));
    group_.handle(1, event::TimerFired{{TimerId::Kind::kPlan, 0}});
    return !group_.effects<effect::Plan>(1).empty();
  }
};

TEST_F(AttributePlans, AreNotMadeForAnAttributeThatNothingReads) {
  form();
  EXPECT_FALSE(causes_plan("temperature"));
  EXPECT_FALSE(causes_plan("#systole-readiness"));
  EXPECT_FALSE(causes_plan("#systole-announced"));
  EXPECT_TRUE(causes_plan("standby"));
}

}  // namespace
}  // namespace systole::crmd
