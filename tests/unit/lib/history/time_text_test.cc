#include "lib/text/time_text.h"

#include <ctime>

#include "tests/unit/lib/history/timeline.h"

namespace systole::history::testing {
namespace {

std::string read_time(const char* text) {
  setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
  tzset();
  const auto time = text::parse_time(text, kStart);
  return time ? text::utc_text(*time) : "error";
}

TEST(HistoryTime, ReadsAges) {
  EXPECT_EQ(read_time("now"), "2026-11-21T03:00:00.000Z");
  EXPECT_EQ(read_time(" 2h "), "2026-11-21T01:00:00.000Z");
  EXPECT_EQ(read_time("1h30m"), read_time("1.5h"));
  EXPECT_EQ(read_time("999999w"), "1970-01-01T00:00:00.000Z");
}

TEST(HistoryTime, ReadsLocalTime_WithTheOffsetOfThatDay) {
  EXPECT_EQ(read_time("2026-07-01"), "2026-06-30T22:00:00.000Z");
  EXPECT_EQ(read_time("2026-11-20 03:12"), "2026-11-20T02:12:00.000Z");
  EXPECT_EQ(read_time("2026-11-20T03:12:04.25Z"), "2026-11-20T03:12:04.250Z");
  EXPECT_EQ(read_time("03:12:04"), "2026-11-21T02:12:04.000Z");
  EXPECT_EQ(read_time("23:00"), "2026-11-20T22:00:00.000Z");
}

TEST(StrictDuration, ReadsAllOfTheText) {
  const std::pair<const char*, int> cases[] = {{"90", 90'000},          {"0", 0},
                                               {"1m30s", 90'000},       {"1 min 30 sec", 90'000},
                                               {"1.5m", 90'000},        {"1.5", 1500},
                                               {"0.29s", 290},          {" 2H ", 7'200'000},
                                               {"10 minutes", 600'000}, {"1hr", 3'600'000},
                                               {"250msec", 250},        {"2000us", 2},
                                               {"PT90S", 90'000},       {"1w1d", 691'200'000}};
  for (const auto& [given, expected] : cases) {
    EXPECT_EQ(text::parse_strict_duration(given), Milliseconds(expected)) << given;
  }
  EXPECT_EQ(text::parse_strict_duration("999999w"), std::chrono::years(200));
  for (const char* given :
       {"", " ", "s", "-1s", "1:30", "1,000", "1m30", "1m-3s", "1 30s", "1.2.3s", "1e3", "inf",
        "nan", "0x10", "1month", "5sx", "1s,", "P", "PT-1S"}) {
    EXPECT_EQ(text::parse_strict_duration(given), std::nullopt) << given;
  }
}

TEST(HistoryTime, RefusesTheRest) {
  for (const char* text : {"", "5", "5.5", "2x", "h", "2026-13-01", "soon"}) {
    EXPECT_EQ(read_time(text), "error") << text;
  }
}

}  // namespace
}  // namespace systole::history::testing
