#include <gmock/gmock.h>

#include "tests/unit/policy/cluster.h"

namespace systole::policy {
namespace {

TEST(ActiveResources, LeaveOutOneWhoseProbeFailed) {
  Cluster cluster;
  cluster.resources = primitive("web") + primitive("db");
  cluster.history_a =
      history("web", done("web", "start", 1)) + history("db", done("db", "monitor", 2, 1, 7));
  const Planned planned = plan_for(cluster);
  EXPECT_TRUE(planned.does("db_stop_0", "a"));
  EXPECT_THAT(planned.plan.graph.ties.active, testing::ElementsAre("web"));
}

TEST(ActiveResources, LeaveOutACloneWhoseOtherInstanceMayRunUnseen) {
  for (const bool unique : {false, true}) {
    Cluster cluster;
    const std::string name = unique ? "web:0" : "web";
    cluster.resources = "<clone id='all'>" + meta("globally-unique", unique ? "true" : "false") +
                        primitive("web") + "</clone>" +
                        "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>";
    cluster.history_a = history(name, done(name, "start", 1));
    const Planned planned = plan_for(cluster);
    EXPECT_EQ(planned.plan.graph.ties.active.size(), unique ? 0U : 1U);
  }
}

}  // namespace
}  // namespace systole::policy
