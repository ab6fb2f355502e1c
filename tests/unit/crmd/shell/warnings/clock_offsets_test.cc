#include "crmd/shell/warnings/clock_offsets.h"

#include <gtest/gtest.h>

namespace systole::crmd {
namespace {

using namespace std::chrono_literals;

std::string clock_warnings(const std::vector<ClockReading>& readings, std::string_view shown = "") {
  return model::clocks_value(find_clock_offsets(readings, model::parse_clocks_value(shown)));
}

TEST(ClockOffsets, NameTheNodeThatDiffersFromMost) {
  EXPECT_EQ(clock_warnings({{"a"}, {"b", -300ms, 2ms}}), "b,a,-300");
  EXPECT_EQ(clock_warnings({{"a"}, {"b", 9000ms, 2ms}, {"c", 9010ms, 2ms}}), "a,b,-9000");
  EXPECT_EQ(clock_warnings({{"a"}, {"b", 200ms, 2ms}}), "");
}

TEST(ClockOffsets, ASlowAnswer_NeitherRaisesNorEndsAWarning) {
  EXPECT_EQ(clock_warnings({{"a"}, {"b", 900ms, 900ms}}), "");
  EXPECT_EQ(clock_warnings({{"a"}, {"b", 100ms, 900ms}}, "b,a,-300"), "b,a,-300");
}

TEST(ClockOffsets, ChangeOnlyWhenTheOffsetClearlyHas) {
  EXPECT_EQ(clock_warnings({{"a"}, {"b", -245ms, 2ms}}, "b,a,-260"), "b,a,-260");
  EXPECT_EQ(clock_warnings({{"a"}, {"b", -900ms, 2ms}}, "b,a,-260"), "b,a,-900");
  EXPECT_EQ(clock_warnings({{"a"}, {"b", 3ms, 2ms}}, "b,a,-260"), "");
}

}  // namespace
}  // namespace systole::crmd
