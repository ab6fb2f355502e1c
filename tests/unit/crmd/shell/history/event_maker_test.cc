#include "crmd/shell/history/event_maker.h"

#include <gtest/gtest.h>

#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {
namespace {

class EventLinks : public testing::Test {
 protected:
  EventLinks() { group_.form({1, 2}); }

  /// Makes the event in a step of its own, and returns the event that it is linked to.
  history::EventId make(EventMaker& maker, const std::string& name, history::Details details) {
    now_.steady += std::chrono::seconds(1);
    now_.wall += std::chrono::seconds(1);
    maker.begin_step(now_);
    const history::Record record =
        maker.make({history::event_id(name), history::Time(now_.wall), {}, std::move(details)})
            .at(0);
    return history::to_event(record.position, record.body)->previous;
  }

  Group group_{2};
  Now now_;
};

TEST_F(EventLinks, SkipAResult_ThatHasWaitedForTheEndOfARound) {
  EventMaker maker(group_[1], NodeNumber(1), "node1");
  const history::Action start{.node = "node2", .resource = "web", .operation = "start"};
  make(maker, "before", start);
  group_.hold_messages();
  group_.view({1}, {}, {{NodeNumber(2), event::LeaveReason::kNodeDown}}, true);
  ASSERT_FALSE(group_[1].synchronized());
  EXPECT_EQ(make(maker, "held", start), history::event_id("before"));
  EXPECT_EQ(make(maker, "members", history::RollCall{true, {"node1"}}),
            history::event_id("before"));
  group_.release_messages();
  EXPECT_EQ(make(maker, "after", start), history::event_id("members"));
  EXPECT_EQ(make(maker, "last", start), history::event_id("after"));
}

TEST_F(EventLinks, FormNoCycle_WhenAResultArrivesTwice) {
  EventMaker maker(group_[1], NodeNumber(1), "node1");
  const history::Action start{.node = "node2", .resource = "web", .operation = "start"};
  make(maker, "twice", start);
  EXPECT_TRUE(
      maker.make({history::event_id("twice"), history::Time(now_.wall), {}, start}).empty());
  EXPECT_EQ(make(maker, "after", start), history::event_id("twice"));
}

TEST_F(EventLinks, OfANodeThatIsNotTheDc_SkipChangesAndResultsThatHaveWaited) {
  EventMaker maker(group_[2], NodeNumber(2), "node2");
  ASSERT_FALSE(maker.is_dc());
  const history::Action start{.node = "node2", .resource = "web", .operation = "start"};
  make(maker, "before", start);
  make(maker, "change", history::ConfigurationChange{"node1", "ann", "crm", "0.2.0"});
  const history::Time sent(now_.wall);
  now_.steady += std::chrono::seconds(5);
  now_.wall += std::chrono::seconds(5);
  maker.begin_step(now_);
  maker.make({history::event_id("waited"), sent, {}, start});
  EXPECT_EQ(make(maker, "after", start), history::event_id("before"));
}

TEST_F(EventLinks, KeepBothOutcomesOfAFencing_OnWhichTwoPartitionsDisagree) {
  EventMaker maker(group_[1], NodeNumber(1), "node1");
  event::FenceObserved fencing{};
  const history::EventId failure = maker.make(fencing).position.id;
  fencing.succeeded = true;
  EXPECT_NE(maker.make(fencing).position.id, failure);
}

}  // namespace
}  // namespace systole::crmd
