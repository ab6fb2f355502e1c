#include "lib/history/time_text.h"

#include <ctime>

#include "tests/unit/lib/history/timeline.h"

namespace systole::history::testing {
namespace {

std::string read_time(const char* text) {
  setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
  tzset();
  const auto time = parse_time(text, kStart);
  return time ? utc_text(*time) : "error";
}

TEST(HistoryTime, ReadsAges) {
  EXPECT_EQ(read_time("now"), "2026-11-21T03:00:00.000Z");
  EXPECT_EQ(read_time(" 2h "), "2026-11-21T01:00:00.000Z");
  EXPECT_EQ(read_time("1h30m"), read_time("1.5h"));
  EXPECT_EQ(read_time("2000000000w"), "1970-01-01T00:00:00.000Z");
}

TEST(HistoryTime, ReadsLocalTime_WithTheOffsetOfThatDay) {
  EXPECT_EQ(read_time("2026-07-01"), "2026-06-30T22:00:00.000Z");
  EXPECT_EQ(read_time("2026-11-20 03:12"), "2026-11-20T02:12:00.000Z");
  EXPECT_EQ(read_time("2026-11-20T03:12:04.25Z"), "2026-11-20T03:12:04.250Z");
  EXPECT_EQ(read_time("03:12:04"), "2026-11-21T02:12:04.000Z");
  EXPECT_EQ(read_time("23:00"), "2026-11-20T22:00:00.000Z");
}

TEST(HistoryTime, RefusesTheRest) {
  for (const char* text : {"", "5", "2x", "h", "2026-13-01", "soon"}) {
    EXPECT_EQ(read_time(text), "error") << text;
  }
}

}  // namespace
}  // namespace systole::history::testing
