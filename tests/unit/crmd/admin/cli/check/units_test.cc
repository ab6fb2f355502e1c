#include <gtest/gtest.h>

#include "crmd/admin/machines/unit_survey.h"

namespace systole::crmd::machines {
namespace {

using namespace std::chrono_literals;
using Starters = std::vector<Starter>;

/// The report on app.service, from the output of `systemctl show` for each unit.
UnitReport report_on_app(std::map<std::string, std::string> shown) {
  const auto run = [&](const std::vector<std::string>& argv) -> base::Result<std::string> {
    return "Id=" + argv.back() + "\n" + shown[argv.back()];
  };
  return *UnitSurvey(run, {"app.service"}).report("app.service");
}

TEST(UnitTimeout, CoversEachPhaseOfAStop) {
  const Unit unit(
      "LoadState=loaded\nTimeoutStartUSec=infinity\nTimeoutStopUSec=1min 30.500000s\nExecStop={ a "
      "}\nExecStop={ b }\nExecStopPost=\n");
  EXPECT_EQ(unit.needed_timeout("stop"), 280s);
  EXPECT_EQ(unit.needed_timeout("start"), 1h);
  EXPECT_EQ(Unit("LoadState=loaded\nTimeoutUSec=500000y").needed_timeout("stop"), 7 * 24h);
  for (const std::string span : {"", "s", "5", "-1s", "99999999999s"}) {
    EXPECT_FALSE(Unit("LoadState=loaded\nTimeoutUSec=" + span).needed_timeout("stop")) << span;
  }
}

TEST(UnitSurvey, AcceptsHelpers_AsNfsServerHasThem) {
  const UnitReport report =
      report_on_app({{"app.service",
                      "Type=oneshot\nExecStart={ path=/usr/sbin/rpc.nfsd ; "
                      "}\nConsistsOf=helper.service\nBoundBy=helper.service\nUnitFileState="
                      "enabled\nWantedBy=multi-user.target"},
                     {"helper.service", "ActiveState=active\nRequiredBy=app.service"}});
  EXPECT_TRUE(report.real_units.empty());
  EXPECT_TRUE(report.starters.empty());
}

TEST(UnitSurvey, FindsAnUmbrella_WithoutLoadedParts) {
  const UnitReport report =
      report_on_app({{"app.service", "Type=oneshot\nExecStart={ path=/bin/true ; }"},
                     {"app@INSTANCE.service", "PartOf=app.service"}});
  EXPECT_EQ(report.real_units, std::vector<std::string>{"app@INSTANCE.service"});
}

TEST(UnitSurvey, FindsADependent_BehindATimerAndACycle) {
  const UnitReport report = report_on_app({{"app.service", "RequiredBy=dump.service idle.service"},
                                           {"idle.service", "WantedBy=idle.service"},
                                           {"dump.service", "TriggeredBy=dump.timer"},
                                           {"dump.timer", "WantedBy=timers.target"}});
  EXPECT_EQ(report.starters, Starters{{"dump.service"}});
}

TEST(UnitSurvey, FindsADisabledSocket_IfItOutlivesItsService) {
  const std::string app = "TriggeredBy=app.socket\nRequires=app.socket\n";
  EXPECT_EQ(report_on_app({{"app.service", app}}).starters,
            (Starters{{"app.socket", Starter::Kind::kTrigger}}));
  EXPECT_TRUE(report_on_app({{"app.service", app + "ConsistsOf=app.socket"}}).starters.empty());
}

}  // namespace
}  // namespace systole::crmd::machines
