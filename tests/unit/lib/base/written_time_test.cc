#include "lib/base/written_time.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <utility>

#include "lib/base/iso8601.h"
#include "lib/base/watchdog_timeout.h"

namespace systole::base {
namespace {

using IntervalCases = std::initializer_list<std::pair<const char*, int>>;

TEST(MonitorInterval, IsReadAsMeant_PacemakerWouldRunNoMonitor) {
  const IntervalCases cases = {{"1d", 86400000},    {"0.5min", 30000}, {"00:01:30", 90000},
                               {"0h 30m", 1800000}, {"1,5s", 1500},    {"pt0.5m", 30000},
                               {"+10s", 10000},     {" 0 ", 0}};
  for (const auto& [text, length] : cases) {
    EXPECT_EQ(parse_monitor_interval(text), Milliseconds(length)) << text;
  }
}

TEST(MonitorInterval, HasItsTrueValue) {
  EXPECT_EQ(parse_monitor_interval("1.5h"), Milliseconds(5400000));
  EXPECT_EQ(parse_monitor_interval("1m30s"), Milliseconds(90000));
  EXPECT_EQ(intended_duration("1m30s"), Milliseconds(90000));
}

TEST(MonitorInterval, IsInvalid_AmbiguousText) {
  for (const char* text : {"", "1:30", "1,000", "1d 30", "10x", "-5", "500us", "P", "PT10"}) {
    EXPECT_EQ(parse_monitor_interval(text), std::nullopt) << text;
  }
}

TEST(IsoDuration, IsAccepted_ExceptForTheWatchdog) {
  EXPECT_EQ(parse_duration("PT2M").value(), Milliseconds(120000));
  EXPECT_EQ(parse_watchdog_timeout("PT10S"), WatchdogTimeout());
}

TEST(RuleDate, IsReadAsPacemakerReadsIt) {
  const std::initializer_list<std::pair<const char*, const char*>> cases = {
      {"2020-1-1", "2020-01-01 00:00:00Z"},
      {"2020-1-1 1:2:3 +2", "2020-01-01 01:02:03 +02:00"},
      {"2020-W1-1", "2019-12-30 00:00:00Z"},
      {"2020-45", "2020-02-14 00:00:00Z"},
      {"2020-01-01x", "2020-01-01 00:00:00Z"},
      {"2020-01-01 10:00:00 CET", "2020-01-01 10:00:00Z"},
      {"2020-01-01 10:00pm", "2020-01-01 10:00:00 +09:00"}};
  for (const auto& [text, expected] : cases) {
    const auto time = parse_rule_date(text, {.seconds = 0, .utc_offset = 9 * 3600});
    EXPECT_EQ(time ? format_timestamp(*time) : "invalid", expected) << text;
  }
  for (const char* text : {"", "soon", "2020", "2020/01/02", "01.02.2020", "2020-01-01 25:00"}) {
    EXPECT_EQ(parse_rule_date(text, {}), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace systole::base
