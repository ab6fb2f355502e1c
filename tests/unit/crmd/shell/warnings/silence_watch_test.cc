#include "crmd/shell/warnings/silence_watch.h"

#include <gtest/gtest.h>

namespace systole::crmd {
namespace {

using namespace std::chrono_literals;
using Sign = cluster::TokenSample::Kind;

class Silences : public testing::Test {
 protected:
  void SetUp() override { watch_.set_ring(ring_, now_); }

  /// The length of the silence that ends five seconds later; zero if none does.
  std::chrono::milliseconds tick(const std::vector<cluster::TokenSample>& samples) {
    now_ += 5s;
    watch_.set_ring(ring_, now_);
    last_ = watch_.add_samples(samples, now_).value_or(Silence());
    return last_.length;
  }
  std::chrono::milliseconds quiet_tick() {
    return tick({{Sign::kAge, 100ms}, {Sign::kAge, 561ms}, {Sign::kAge, 300ms}});
  }

  cluster::RingFacts ring_{3000ms, 3600ms, 561ms, 1500ms, 2, "both"};
  SilenceWatch watch_;
  SilenceWatch::Time now_{1h};
  Silence last_;
};

TEST_F(Silences, AnIdleRing_NeedsNoQuestionToCorosync) {
  EXPECT_FALSE(watch_.needs_ring({{Sign::kAge, 561ms}}));
  EXPECT_EQ(quiet_tick(), 0ms);
}

TEST_F(Silences, SeveralSigns_MakeOneSilence) {
  EXPECT_EQ(tick({{Sign::kAge, 1445ms}, {Sign::kAge, 2945ms}}), 0ms);
  watch_.add_interruption(now_, now_ + 1s);
  EXPECT_EQ(tick({{Sign::kAge, 467ms}, {Sign::kLost}}), 0ms);
  EXPECT_EQ(quiet_tick(), 3000ms);
  EXPECT_EQ(last_.limit, 6600ms);
  EXPECT_FALSE(last_.paused);
  EXPECT_EQ(quiet_tick(), 0ms);
}

TEST_F(Silences, APause_CountsWithoutTheIntervalOfCorosyncsTimer) {
  tick({{Sign::kPause, 3131ms}, {Sign::kAge, 0ms}});
  EXPECT_EQ(quiet_tick(), 2131ms);
  EXPECT_TRUE(last_.paused);
}

TEST_F(Silences, ATimeoutOfAllLinks_Counts_UnlessThePeerWasAwayForLong) {
  watch_.add_interruption(now_ - 7s, now_);
  EXPECT_EQ(quiet_tick(), 0ms);
  watch_.add_interruption(now_ - 1s, now_);
  EXPECT_EQ(quiet_tick(), 1500ms);
}

TEST_F(Silences, ALostNode_IsNoNearMiss) {
  ring_.members = 3;
  tick({{Sign::kAge, 2900ms}, {Sign::kLost}, {Sign::kAge, 4400ms}});
  ring_.members = 2;
  ring_.membership = "one left";
  EXPECT_EQ(tick({{Sign::kAge, 5900ms}, {Sign::kAge, 20ms}}), 0ms);
  EXPECT_EQ(quiet_tick(), 0ms);
  tick({{Sign::kAge, 1200ms}});
  EXPECT_EQ(quiet_tick(), 1200ms);
}

}  // namespace
}  // namespace systole::crmd
