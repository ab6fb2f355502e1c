#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/observer/jobs/core/ledger.h"

/// Each node starts a job by its own clock, and perhaps after a random delay. These functions give
/// all starts for one due time the same number. Times are seconds since 1970.
namespace systole::observer {

DueTime due_of_table(std::int64_t now);
/// The hour, day, week, month or year of the script's folder. `offset` is that of the time zone.
DueTime due_of_script(std::string_view path, std::int64_t now, std::int64_t offset);

/// The expressions in the values of a timer's property TimersCalendar.
std::vector<std::string> calendars_in(const std::vector<std::string>& values);
/// The earliest time in the output of `systemd-analyze calendar`. A timer's due time is named by
/// its next one, which is the same for a punctual start, a delayed one, and one after a boot.
std::optional<DueTime> next_elapse_in(std::string_view output);

/// What the gate remembers of the last time that a timer has elapsed on this node. A timer's unit
/// cannot wait for a move, because its start has a timeout. The observer starts it again instead.
struct TimerNote {
  std::string trigger{};     ///< LastTriggerUSecMonotonic; a start with the same value is by hand
  DueTime due = kNoDueTime;  ///< kNoDueTime unless the gate has refused it
  std::int64_t since = 0;
  std::int64_t until = 0;  ///< when it is too late

  bool operator==(const TimerNote&) const = default;
};
std::string to_text(const TimerNote& note);
TimerNote parse_timer_note(std::string_view text);

}  // namespace systole::observer
