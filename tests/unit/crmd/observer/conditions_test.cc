#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crmd/survey/conditions/plan.h"
#include "lib/model/unit_limits.h"

namespace systole::observer {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Key;

class ConditionPlan : public testing::Test {
 protected:
  std::map<std::string, Unit> units_ = {
      {"app.service", Unit("TriggeredBy=app.socket app.path\nRequires=srv.mount var.mount")},
      {"app.socket", Unit("WantedBy=sockets.target")},
      {"ssh.service", Unit("TriggeredBy=ssh.socket")}};
  ShowUnit show_ = [this](const std::string& name) -> const Unit& { return units_[name]; };
  UnitList list_ = parse_unit_list(
      "managed app.service app web\nmanaged ssh.service sftp -\ncloned dns.service dns -\n"
      "mount srv.mount - -\n");
};

TEST_F(ConditionPlan, CoversTriggersAndMounts_ButNoCloneAndNoUnitThatTheClusterNeeds) {
  const StartConditions plan =
      plan_conditions(show_, list_, {"app.service", "ssh.service", "dns.service"});
  EXPECT_THAT(
      plan, ElementsAre(Key("app.path"), Key("app.service"), Key("app.socket"), Key("srv.mount")));
  EXPECT_THAT(plan.at("srv.mount").last, HasSubstr("/systole-permit-1.app.service,"));
}

TEST_F(ConditionPlan, OnlyEnabledTriggersFollowTheUnit) {
  EXPECT_THAT(triggers_text(show_, list_, "app.service"),
              HasSubstr("Wants=app.socket\nPropagatesStopTo=app.socket\n"));
}

TEST_F(ConditionPlan, TheListSurvivesItsFile_WithoutLinesThatNameNoUnit) {
  EXPECT_EQ(list_.size(), 4U);
  EXPECT_EQ(parse_unit_list(unit_list_text(list_) +
                            "managed ../a.service a -\nmanaged {a,b}.service a -\n"
                            "later a.service a -\nmanaged a.service\n"),
            list_);
}

TEST(UnitLimits, ApplyOnlyToTheStartAndTheStopOfTheirUnit) {
  const std::string value =
      "a.socket,1,2 " +
      model::unit_limits_entry("a.service", base::Milliseconds(30), base::Milliseconds(40));
  EXPECT_EQ(model::unit_limit(value, "a", "start").count(), 30);
  EXPECT_EQ(model::unit_limit(value, "a.service", "stop").count(), 40);
  EXPECT_EQ(model::unit_limit(value, "a", "monitor").count(), 0);
  EXPECT_EQ(model::unit_limit(value, "b", "stop").count(), 0);
}

}  // namespace
}  // namespace systole::observer
