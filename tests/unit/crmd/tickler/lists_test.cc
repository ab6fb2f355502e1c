#include "crmd/tickler/core/lists.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "crmd/tickler/core/sample_budget.h"
#include "tests/unit/crmd/tickler/values.h"

namespace systole::tickler {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

/// Three nodes with one service address.
class TicklerLists : public ::testing::Test {
 protected:
  /// Passes the messages on until there are no more, and returns their number.
  int deliver() {
    int count = 0;
    for (int before = -1; before != count;) {
      before = count;
      for (Lists& node : nodes_) count += multicast(node, node.take_updates());
    }
    return count;
  }

  int multicast(const Lists& sender, const std::vector<Update>& updates) {
    for (const Update& update : updates) {
      for (Lists& node : nodes_) {
        if (&node != &sender)
          node.receive(number_of(sender), decode_update(encode(update)).value_or(Update()), now_);
      }
    }
    return static_cast<int>(updates.size());
  }

  base::NodeNumber number_of(const Lists& node) const {
    return base::NodeNumber(static_cast<std::uint32_t>(&node - nodes_.data() + 1));
  }

  void serve(Lists& node, const Connections& live) {
    node.hold(service_, now_);
    node.note_sample(service_, live);
    deliver();
  }

  void kill(Lists& dead) {
    dead = {};
    for (Lists& node : nodes_) node.note_departure(number_of(dead), now_);
  }

  /// Lets the time pass, and returns the rounds of tickles.
  std::vector<Connections> rounds(Lists& node, const Ports& listening,
                                  Milliseconds length = std::chrono::minutes(1)) {
    std::vector<Connections> sent;
    const Milliseconds end = now_ + length;
    for (auto next = node.next_step(); next && *next <= end; next = node.next_step()) {
      now_ = std::max(now_, *next);
      node.note_listeners(service_, listening, now_);
      for (const auto& [unused, connections] : node.take_due(now_)) sent.push_back(connections);
      deliver();
    }
    now_ = end;
    return sent;
  }

  static std::vector<Connections> all_rounds_of(const Connections& connections) {
    return {kRoundPauses.size() + 1, connections};
  }

  const Address service_ = address("192.0.2.10");
  const Connection one_ = from_port(1001);
  const Connection two_ = from_port(1002);
  Milliseconds now_{1000};
  std::array<Lists, 3> nodes_;
  Lists& a_ = nodes_[0];
  Lists& b_ = nodes_[1];
  Lists& c_ = nodes_[2];
};

TEST_F(TicklerLists, ResetsTheOpenConnections_AfterAFailover) {
  serve(a_, {one_});
  serve(a_, {two_});
  kill(a_);
  serve(b_, {});
  EXPECT_EQ(rounds(b_, {80}), all_rounds_of({two_}));
  EXPECT_THAT(c_.list_of(service_), IsEmpty());
  EXPECT_EQ(b_.next_step(), std::nullopt);
}

TEST_F(TicklerLists, SendsNothing_WhileNothingChanges) {
  serve(a_, {one_});
  a_.note_sample(service_, {one_});
  EXPECT_EQ(deliver(), 0);
  EXPECT_EQ(a_.next_step(), std::nullopt);
}

TEST_F(TicklerLists, WaitsForTheListenerOfEachPort) {
  const Connection ssh = from_port(1003, 22);
  serve(a_, {one_, ssh});
  kill(a_);
  serve(b_, {});
  EXPECT_THAT(rounds(b_, {}, std::chrono::seconds(10)), IsEmpty());
  EXPECT_EQ(rounds(b_, {22}), all_rounds_of({ssh}));
  EXPECT_THAT(rounds(b_, {22, 80}, Milliseconds(250)), ElementsAre(Connections{one_}));
}

TEST_F(TicklerLists, ResetsAtLast_WithoutAListener) {
  serve(a_, {one_});
  kill(a_);
  serve(b_, {});
  EXPECT_THAT(rounds(b_, {}, kListenerPatience - Milliseconds(1)), IsEmpty());
  EXPECT_EQ(rounds(b_, {}), all_rounds_of({one_}));
}

TEST_F(TicklerLists, LeavesTimeForTheAnnouncement) {
  serve(a_, {one_});
  kill(a_);
  serve(b_, {});
  b_.note_listeners(service_, {80}, now_);
  EXPECT_FALSE(b_.has_due_round(now_));
  EXPECT_THAT(rounds(b_, {80}, kAnnouncementTime), ElementsAre(Connections{one_}));
}

TEST_F(TicklerLists, KeepsTheList_IfTheStartFailsOnTheFirstStandby) {
  serve(a_, {one_});
  kill(a_);
  serve(b_, {});
  EXPECT_THAT(rounds(b_, {}), IsEmpty());
  b_.release(service_, now_);
  serve(c_, {});
  EXPECT_EQ(rounds(c_, {80}), all_rounds_of({one_}));
}

TEST_F(TicklerLists, ResetsNothing_AfterAHold) {
  serve(a_, {one_, two_});
  a_.release(service_, now_);
  deliver();
  EXPECT_THAT(a_.take_moved(), IsEmpty());
  serve(a_, {one_, two_});
  EXPECT_THAT(rounds(a_, {80}), IsEmpty());
}

TEST_F(TicklerLists, ResetsWhatHasClosedWithoutTheAddress_AfterARestart) {
  serve(a_, {one_, two_});
  a_.note_sample(service_, {two_});
  a_.release(service_, now_);
  serve(a_, {two_});
  EXPECT_EQ(rounds(a_, {80}), all_rounds_of({one_}));
}

TEST_F(TicklerLists, StopsTickling_WhenTheClientComesBackFromTheSamePort) {
  serve(a_, {one_, two_});
  kill(a_);
  serve(b_, {});
  EXPECT_EQ(rounds(b_, {80}, kAnnouncementTime).size(), 1);
  b_.note_sample(service_, {one_});
  EXPECT_THAT(rounds(b_, {80}), ::testing::Each(Connections{two_}));
  EXPECT_THAT(c_.list_of(service_), ElementsAre(one_));
}

TEST_F(TicklerLists, UsesTheFinalList_EvenIfItComesAfterTheAddress) {
  serve(a_, {});
  a_.note_sample(service_, {one_});
  a_.release(service_, now_);
  const std::vector<Update> late = a_.take_updates();
  serve(b_, {});
  multicast(a_, late);
  EXPECT_EQ(rounds(b_, {80}), all_rounds_of({one_}));
  EXPECT_THAT(c_.list_of(service_), IsEmpty());
}

TEST_F(TicklerLists, DropsTheOldSocketsOfAPort_WhenTheNewNodeServesIt) {
  serve(a_, {one_, from_port(1003, 22)});
  a_.release(service_, now_);
  deliver();
  serve(b_, {});
  EXPECT_THAT(a_.take_moved(), ElementsAre(Pair(service_, Ports{22, 80})));
  EXPECT_THAT(a_.take_moved(), IsEmpty());
  rounds(b_, {80}, std::chrono::seconds(1));
  EXPECT_THAT(a_.take_moved(), ElementsAre(Pair(service_, Ports{22})));
  rounds(b_, {22, 80});
  EXPECT_THAT(a_.take_moved(), ElementsAre(Pair(service_, Ports{})));
  EXPECT_THAT(a_.take_moved(), IsEmpty());
  EXPECT_THAT(c_.take_moved(), IsEmpty());
}

TEST_F(TicklerLists, KeepsTheSocketsInAHold_AfterLateNewsOfTheEarlierHolder) {
  serve(a_, {});
  b_.hold(service_, now_);
  serve(a_, {one_});
  a_.release(service_, now_);
  deliver();
  b_.release(service_, now_);
  EXPECT_THAT(b_.take_moved(), IsEmpty());
}

TEST_F(TicklerLists, ResetsNothing_WhileTwoNodesHoldTheAddress) {
  serve(a_, {one_});
  serve(b_, {two_});
  EXPECT_THAT(rounds(a_, {80}), IsEmpty());
  EXPECT_THAT(rounds(b_, {80}), IsEmpty());
  a_.release(service_, now_);
  deliver();
  EXPECT_EQ(rounds(b_, {80}), all_rounds_of({one_}));
}

TEST_F(TicklerLists, GivesANewcomerTheList_WithAndWithoutAHolder) {
  serve(a_, {one_});
  kill(b_);
  a_.note_arrival(Lists::Share::kOwnLists);
  c_.note_arrival(Lists::Share::kAlsoUnheldLists);
  EXPECT_EQ(deliver(), 1);
  kill(a_);
  kill(c_);
  b_.note_arrival(Lists::Share::kAlsoUnheldLists);
  deliver();
  serve(c_, {});
  EXPECT_EQ(rounds(c_, {80}), all_rounds_of({one_}));
}

TEST_F(TicklerLists, DropsOnlyAListWithoutAHolder_AfterADay) {
  serve(a_, {one_});
  now_ += 2 * kUnheldListLifetime;
  b_.drop_old_lists(now_);
  kill(a_);
  b_.drop_old_lists(now_ + kUnheldListLifetime);
  EXPECT_THAT(b_.list_of(service_), ElementsAre(one_));
  b_.drop_old_lists(now_ + kUnheldListLifetime + Milliseconds(1));
  EXPECT_THAT(b_.list_of(service_), IsEmpty());
}

TEST_F(TicklerLists, KeepsNoMoreThanTheLimit) {
  Update update{.kind = Update::Kind::kNotHeld, .address = service_};
  for (const std::uint16_t port : {80, 81}) {
    update.added.assign(60'000, from_port(0, port));
    std::uint16_t peer_port = 0;
    for (Connection& each : update.added) each.peer_port = ++peer_port;
    b_.receive(number_of(a_), update, now_);
  }
  EXPECT_EQ(b_.list_of(service_).size(), kMostConnections);
}

TEST(SampleBudget, SamplesAtOnceWhenQuiet_AndKeepsItsShareWhenBusy) {
  const Milliseconds cost(10);
  const Milliseconds began = std::chrono::hours(1);
  SampleBudget budget;
  budget.charge(began, cost);
  EXPECT_LT(budget.next_sample(began) - began, Milliseconds(50));
  Milliseconds used{};
  for (Milliseconds now = began; now < began + std::chrono::minutes(10); used += cost) {
    now = budget.next_sample(now) + cost;
    budget.charge(now, cost);
  }
  // The multicasts take half as much again.
  EXPECT_NEAR(static_cast<double>(used.count()), 6100, 50);
}

}  // namespace
}  // namespace systole::tickler
