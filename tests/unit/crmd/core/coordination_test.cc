#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

using std::chrono::seconds;

class TransitionDelay : public PlannedGroup {
 protected:
  TransitionDelay() {
    form();
    set_property("transition-delay", "5s");
  }

  std::size_t plans() const { return group_.effects<effect::Plan>(1).size(); }
};

TEST_F(TransitionDelay, CollectsNews_FromTheFirstOn) {
  group_.ask(2, Group::option("news", "first"));
  EXPECT_EQ(armed(1, TimerId::Kind::kPlan), seconds(5));
  group_.pass(seconds(4));
  group_.ask(2, Group::option("news", "second"));
  EXPECT_EQ(plans(), 0U);
  group_.pass(seconds(1));
  group_.handle(1, event::TimerFired{{TimerId::Kind::kPlan, 0}});
  EXPECT_EQ(plans(), 1U);
}

TEST_F(TransitionDelay, ThatIsShortened_HoldsForThePlanThatWaits) {
  group_.ask(2, Group::option("transition-delay", "1h"));
  group_.ask(2, Group::option("transition-delay", "2s"));
  EXPECT_EQ(armed(1, TimerId::Kind::kPlan), seconds(2));
  group_.ask(2, Group::option("transition-delay", "0"));
  EXPECT_EQ(plans(), 1U);
}

}  // namespace
}  // namespace systole::crmd
