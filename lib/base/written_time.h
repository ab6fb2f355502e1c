#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lib/base/calendar.h"
#include "lib/base/duration.h"

/// Durations and dates as people write them in a configuration. See doc/admin/pacemaker.md.
namespace systole::base {

/// Reads all of `text`: "90", "1.5h", "1m30s", "2 days", "00:01:30", "PT0.5M". Returns nothing if
/// the text is ambiguous ("1:30", "1,000"), has an unknown unit, or means less than a millisecond
/// but not zero, or more than 30,000 years.
std::optional<Milliseconds> intended_duration(std::string_view text);

/// The interval of a monitor. Unlike parse_duration(), it never reads a part of the text as 0,
/// which would run no monitor.
std::optional<Milliseconds> parse_monitor_interval(std::string_view text);

/// `length` in the largest unit that divides it: "24h", "90min", "30s", "500ms" or "0".
std::string format_duration(Milliseconds length);

/// Reads a date of a rule. In addition to what parse_timestamp() accepts, this reads malformed text
/// as Pacemaker does: it ignores trailing text, takes an unknown time zone for UTC, and takes
/// "2020-06" for the sixth day of the year.
std::optional<Timestamp> parse_rule_date(std::string_view text, Timestamp now);

}  // namespace systole::base
