#include "crmd/core/delivery_delays.h"

#include "tests/unit/crmd/core/planned_group.h"

namespace systole::crmd {
namespace {

using namespace std::chrono_literals;

class Delays : public PlannedGroup {
 protected:
  /// The sender's monotonic clock is an hour ahead of the receiver's.
  Milliseconds measure(Now sent, Now received) {
    sent.steady += 1h;
    return delays_.measure(NodeNumber(2), message::AttributeFlush{sent, {}}, received);
  }

  DeliveryDelays delays_;
};

TEST_F(Delays, AreNotTakenFromAClockThatWasSetOrSlewed) {
  EXPECT_EQ(measure({10s, 10s}, {10s, 10s}), 0s);
  EXPECT_EQ(measure({20s, 5s}, {20s, 20s}), 0s);
  EXPECT_EQ(measure({25s, 30s}, {30s, 30s}), 0s);
}

TEST_F(Delays, AreNotTakenFromTheDriftOfDays) {
  EXPECT_EQ(measure({0s, 0s}, {0s, 1h}), 0s);
  EXPECT_EQ(measure({240h - 60s, 240h}, {240h, 241h}), 0s);
}

TEST_F(Delays, DateTheEventsOfAControllerThatHasHung) {
  form();
  add("start", "node2");
  add("start", "node2");
  carry_out_graph();
  finish(2, 0);
  group_.hang(1);
  group_.pass(1s);
  finish(2, 1);
  group_.pass(40s);
  group_.wake(1);
  const history::Event timely = group_.effects<effect::Record>(3).back().event;
  const history::Event late = group_.effects<effect::Record>(1).back().event;
  ASSERT_EQ(late.id, timely.id);
  EXPECT_LT(std::chrono::abs(late.time - timely.time), 100ms);
}

}  // namespace
}  // namespace systole::crmd
