#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "lib/base/duration.h"
#include "lib/base/result.h"

namespace systole::text {

using base::Milliseconds;
using Time = std::chrono::sys_time<Milliseconds>;

/// Reads a duration on a command line: "90s", "1m30s", "1.5h", "10 minutes", "PT90S", or a bare
/// number of seconds. The units are us, ms, s, m, h, d and w, also spelled out, in any case. Unlike
/// base::parse_duration(), it refuses text that it cannot read completely. More
/// than 200 years count as 200, so the result can be added to the time of any clock.
std::optional<Milliseconds> parse_strict_duration(std::string_view text);

/// Reads a time as --since, --until and --at take it: "now"; an age, which is a duration with a
/// unit; or an ISO 8601 date, time or both, with optional fractions of a second.
/// Without an offset it is local time. A time without a date is the last one that has passed.
/// Errors: kInvalidArgument, with a message that lists the forms.
base::Result<Time> parse_time(std::string_view text, Time now);

/// "2026-11-21T11:00:00.250Z"
std::string utc_text(Time time);
/// "2026-11-21", in local time.
std::string local_date(Time time);
/// "12:00:00", in local time.
std::string local_clock(Time time);
/// "12:00:00.250", in local time.
std::string local_clock_ms(Time time);

/// "0.28 s", "2.5 s", "3 min 20 s", "2 h 5 min" or "3 d 4 h".
std::string duration_text(Milliseconds length);
/// Seconds without a unit: "0.01", "2.1", "125".
std::string seconds_text(Milliseconds length);

}  // namespace systole::text
