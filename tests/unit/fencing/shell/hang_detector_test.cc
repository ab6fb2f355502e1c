#include "fencing/shell/hang_detector.h"

#include <gtest/gtest.h>

#include <chrono>

namespace systole::fencing {
namespace {

SteadyTime at_second(int second) {
  return SteadyTime(std::chrono::seconds(second));
}

TEST(HangDetector, IgnoresAShortHang) {
  HangDetector hangs(std::chrono::seconds(55), at_second(0));
  hangs.tick(at_second(54));
  EXPECT_FALSE(hangs.has_hung(at_second(58)));
}

TEST(HangDetector, ReportsALongHang_BeforeAndAfterTheLateTick_UntilTheNextOne) {
  HangDetector hangs(std::chrono::seconds(55), at_second(0));
  EXPECT_TRUE(hangs.has_hung(at_second(55)));
  hangs.tick(at_second(55));
  EXPECT_TRUE(hangs.has_hung(at_second(56)));
  hangs.tick(at_second(60));
  EXPECT_FALSE(hangs.has_hung(at_second(60)));
}

}  // namespace
}  // namespace systole::fencing
