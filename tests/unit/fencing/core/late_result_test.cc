// The result of a fencing arrives after its target may have booted again.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using testing::ElementsAre;
using testing::SizeIs;

/// The device resets n3 at once and reports its success 20 seconds later.
class LateResult : public testing::Test {
 protected:
  LateResult() {
    for (unsigned node = 1; node <= 4; ++node) {
      cluster_.start(node, configuration_);
      cluster_.run();
    }
    cluster_.on_power_off = [](unsigned) {};
    cluster_.behave = [](unsigned, const RunAgent&) {
      return AgentBehaviour{.duration = milliseconds(20000)};
    };
  }

  void pass(milliseconds time) {
    bool over = false;
    cluster_.later(4, time, [&over] { over = true; });
    while (!over) cluster_.step_once();
  }

  void begin_fencing() {
    cluster_.fence(2, "n3", Action::kReboot);
    pass(milliseconds(1000));
    ASSERT_THAT(cluster_.runs, ElementsAre("n2 power reboot n3"));
    cluster_.crash(3);
  }

  void expect_fencing_of_its_own(Token token) {
    cluster_.run();
    EXPECT_THAT(cluster_.runs, SizeIs(2));
    const auto reply = std::ranges::find(cluster_.replies, token, &FakeCluster::Reply::token);
    ASSERT_NE(reply, cluster_.replies.end());
    EXPECT_TRUE(reply->entry.result.ok());
    EXPECT_EQ(reply->entry.id, "op2");
    for (const HistoryEntry& notice : cluster_.notices) {
      EXPECT_EQ(notice.target_returned, notice.id == "op1") << notice.id;
    }
  }

  const Configuration configuration_ = make_configuration(4, {make_device("power", "n3")});
  FakeCluster cluster_{1};
};

TEST_F(LateResult, FromAnotherPartition_DoesNotAnswerALaterRequest) {
  cluster_.partition({{1, 3, 4}, {2}});
  begin_fencing();
  cluster_.start(3, configuration_);
  pass(milliseconds(1000));
  cluster_.crash(3);
  cluster_.partition({{1, 2, 4}});
  expect_fencing_of_its_own(cluster_.fence(1, "n3", Action::kReboot));
}

TEST_F(LateResult, DoesNotAnswerALaterRequest_WhenAHungFencerDelaysTheExchange) {
  begin_fencing();
  cluster_.hanging = {2};
  cluster_.start(3, configuration_);
  pass(milliseconds(10000));
  cluster_.crash(3);
  const Token token = cluster_.fence(1, "n3", Action::kReboot);
  pass(milliseconds(1000));
  cluster_.hanging.clear();
  expect_fencing_of_its_own(token);
}

TEST_F(LateResult, OfAnAdministratorsOff_StillCountsAfterAFencerHasJoined) {
  cluster_.fence(2, "n3", Action::kOff);
  pass(milliseconds(1000));
  cluster_.crash(3);
  cluster_.crash(1);
  cluster_.start(1, configuration_);
  cluster_.run();
  ASSERT_THAT(cluster_.notices, SizeIs(3));
  for (const HistoryEntry& notice : cluster_.notices) {
    EXPECT_FALSE(notice.target_returned) << "the DC would reboot the node, and so turn it on";
  }
}

TEST_F(LateResult, OfAnAdministratorsOff_DoesNotAnswerALaterRequest_WhenTheTargetWasBack) {
  cluster_.fence(2, "n3", Action::kOff);
  pass(milliseconds(1000));
  cluster_.crash(3);
  cluster_.hanging = {2};
  cluster_.start(3, configuration_);
  pass(milliseconds(10000));
  cluster_.crash(3);
  cluster_.client = "pacemaker-controld.1";
  const Token token = cluster_.fence(1, "n3", Action::kReboot);
  pass(milliseconds(1000));
  cluster_.hanging.clear();
  expect_fencing_of_its_own(token);
}

TEST_F(LateResult, IsMarkedInTheNoticeOfAFencerThatHung) {
  begin_fencing();
  cluster_.hanging = {1};
  pass(milliseconds(20000));
  ASSERT_THAT(cluster_.notices, SizeIs(2));
  for (const HistoryEntry& notice : cluster_.notices) EXPECT_FALSE(notice.target_returned);
  cluster_.start(3, configuration_);
  pass(milliseconds(61000));
  cluster_.crash(3);
  cluster_.notices.clear();
  cluster_.hanging.clear();
  cluster_.run();
  ASSERT_THAT(cluster_.notices, SizeIs(1));
  EXPECT_TRUE(cluster_.notices[0].target_returned);
}

}  // namespace
}  // namespace systole::fencing::test
