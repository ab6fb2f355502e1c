// The availability of a service that runs but cannot serve.
#include "tests/unit/lib/history/history_of_a_cluster.h"

namespace systole::history::testing {
namespace {

class HeldService : public HistoryOfACluster {
 protected:
  void hold(std::int64_t time, Notice::Kind kind = Notice::Kind::kProblem) {
    add(time, Notice{kind, "node1", "web is held", {"web"}});
  }
};

TEST_F(HeldService, IsDownUntilTheHoldEnds_EvenIfItsStartIsOlderThanTheHistory) {
  hold(10'000);
  hold(25'000, Notice::Kind::kProblemEnded);
  EXPECT_EQ(row("web").unplanned, Milliseconds(15'000));
  EXPECT_EQ(lines(), std::vector<std::string>{"web is held; web was down 15.0 s"});
}

TEST_F(HeldService, HasOneOutage_IfTheOtherNodeTakesOver) {
  start(1000, "web", "node1");
  hold(10'000);
  change(20'000, Kind::kLost, "node1", true, {"node2"}, {{"web", kOnlyInstance}});
  change(25'000, Kind::kFenced, "node1", true, {"node2"});
  start(30'000, "web", "node2");
  hold(31'000);
  EXPECT_EQ(row("web").unplanned, Milliseconds(20'000));
  EXPECT_EQ(row("web").outages, 1);
  EXPECT_FALSE(row("web").down);
}

}  // namespace
}  // namespace systole::history::testing
