#include "crmd/shell/warnings/link_watch.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace systole::crmd {
namespace {

/// Two links to one peer.
class TwoLinks : public testing::Test {
 protected:
  void SetUp() override { read(); }

  void cut(std::size_t link) {
    links_.at(link).connected = false;
    ++links_.at(link).downs;
  }
  void mend(std::size_t link) { links_.at(link).connected = true; }
  void pong(std::size_t link) { ++links_.at(link).pongs; }

  /// A letter for each link: u for up, d for down.
  std::string read() {
    interruptions_ += watch_.update({links_.begin(), links_.end()}, {}).size();
    std::string verdicts;
    for (const LinkState& state : watch_.states())
      verdicts += "?ud"[static_cast<int>(state.verdict)];
    return verdicts;
  }

  std::array<cluster::LinkCounters, 2> links_ = {
      {{base::NodeNumber(2), 0, true, 1, 10}, {base::NodeNumber(2), 1, true, 1, 10}}};
  LinkWatch watch_;
  std::size_t interruptions_ = 0;
};

TEST_F(TwoLinks, OneIsDown_OnceThePeerAnswersOnTheOther) {
  EXPECT_FALSE(watch_.is_undecided());
  cut(0);
  pong(1);
  EXPECT_EQ(read(), "uu");
  EXPECT_TRUE(watch_.is_undecided());
  pong(1);
  pong(1);
  EXPECT_EQ(read(), "du");
  EXPECT_FALSE(watch_.is_undecided());
  mend(0);
  EXPECT_EQ(read(), "uu");
  EXPECT_EQ(interruptions_, 0U);
}

TEST_F(TwoLinks, NoneIsDown_WhenThePeerDiesAndReturns) {
  cut(0);
  EXPECT_EQ(read(), "uu");
  EXPECT_EQ(read(), "uu");
  cut(1);
  EXPECT_EQ(read(), "uu");
  EXPECT_FALSE(watch_.is_undecided());
  mend(1);
  for (int pongs = 0; pongs < 3; ++pongs) {
    pong(1);
    EXPECT_EQ(read(), "uu");
  }
  mend(0);
  EXPECT_EQ(read(), "uu");
  EXPECT_EQ(interruptions_, 1U);
}

TEST_F(TwoLinks, OneIsDown_IfItDoesNotReturnWithThePeer) {
  cut(0);
  cut(1);
  read();
  mend(1);
  for (int pongs = 0; pongs < 6; ++pongs) {
    pong(1);
    read();
  }
  EXPECT_EQ(read(), "du");
  cut(1);
  EXPECT_EQ(read(), "du");
}

TEST_F(TwoLinks, AFailureBetweenTwoReadings_IsReportedOnce) {
  cut(1);
  pong(0);
  pong(0);
  mend(1);
  EXPECT_EQ(read(), "ud");
  EXPECT_TRUE(watch_.is_undecided());
  EXPECT_EQ(read(), "uu");
}

TEST_F(TwoLinks, NoneIsDown_WhenOnlyOneTimesOutInAPause) {
  cut(0);
  EXPECT_EQ(read(), "uu");
  pong(1);
  EXPECT_EQ(read(), "uu");
  for (int pongs = 0; pongs < 3; ++pongs) {
    pong(0);
    pong(1);
    EXPECT_EQ(read(), "uu");
  }
  mend(0);
  EXPECT_EQ(read(), "uu");
}

TEST_F(TwoLinks, NoneIsDown_WhenThePauseLiesBetweenTwoReadings) {
  cut(0);
  for (int pongs = 0; pongs < 3; ++pongs) {
    pong(0);
    pong(1);
  }
  mend(0);
  EXPECT_EQ(read(), "uu");
}

TEST_F(TwoLinks, ClearedStatistics_AreNoFailure) {
  for (cluster::LinkCounters& link : links_) link.downs = link.pongs = 0;
  EXPECT_EQ(read(), "uu");
  EXPECT_EQ(interruptions_, 0U);
}

}  // namespace
}  // namespace systole::crmd
