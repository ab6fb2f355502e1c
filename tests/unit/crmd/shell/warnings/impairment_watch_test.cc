#include "crmd/shell/warnings/impairment_watch.h"

#include <gtest/gtest.h>

namespace systole::crmd {
namespace {

using namespace std::chrono_literals;

class ImpairedNode : public testing::Test {
 protected:
  /// Adds a sample, and returns the value of the attribute.
  std::string step(std::chrono::milliseconds ran = {}, std::chrono::milliseconds waited = {},
                   std::uint64_t retransmissions = 0) {
    sample_.ran += ran;
    sample_.waited += waited;
    sample_.retransmissions += retransmissions;
    if (const auto news = watch_.add(sample_, now_ += 5s)) {
      value_ = model::impairments_value(news->present);
      records_ += news->to_record.size();
    }
    return value_;
  }

  ImpairmentWatch watch_;
  ImpairmentWatch::Time now_;
  MachineSample sample_;
  std::string value_;
  std::size_t records_ = 0;
};

TEST_F(ImpairedNode, NeedsTwoBursts_AndOutlastsThem) {
  step();
  EXPECT_EQ(step(1ms, 1s, 50), "");
  EXPECT_EQ(step(), "");
  EXPECT_EQ(step(1ms, 1s, 50), "processor retransmissions");
  for (int i = 0; i < 5; ++i) EXPECT_EQ(step(), "processor retransmissions");
  EXPECT_EQ(step(), "");
  EXPECT_EQ(step(1ms, 1s, 50), "");
  EXPECT_EQ(records_, 2U);
}

TEST_F(ImpairedNode, IsNotABusyOne) {
  for (int i = 0; i < 5; ++i) EXPECT_EQ(step(2s, 3s, 3), "");
}

TEST_F(ImpairedNode, IsRecordedEveryFiveMinutes) {
  sample_.evident = {model::Impairment::kRunFull};
  for (int i = 0; i < 130; ++i) EXPECT_EQ(step(), "run");
  EXPECT_EQ(records_, 3U);
}

TEST(Impairments, OfALaterReleaseAreSkipped) {
  EXPECT_EQ(model::impairments_value(model::parse_impairments_value("new shm,7 , run")), "run shm");
}

TEST(Pressure, IsThatOfAllTasks) {
  EXPECT_EQ(stalled_percent("some avg10=80.10 avg60=3.46\nfull avg10=41.99 avg60=0.00\n"), 41);
  for (const char* text : {"", "some avg10=80.10", "full avg10=", "full avg10=x.1"}) {
    EXPECT_EQ(stalled_percent(text), 0) << text;
  }
}

}  // namespace
}  // namespace systole::crmd
