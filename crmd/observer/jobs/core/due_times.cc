#include "crmd/observer/jobs/core/due_times.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::observer {
namespace {

constexpr std::string_view kNoteHeading = "job-timer,1";

std::int64_t seconds_of(std::chrono::sys_days day) {
  return std::chrono::sys_seconds(day).time_since_epoch().count();
}

/// For a line that ends as "Fri 2027-01-08 13:00:00 UTC" does.
std::optional<DueTime> utc_time_in(std::string_view line) {
  const std::vector<std::string_view> words = base::split(line, " -:");
  std::array<int, 6> parts{};
  if (words.size() <= parts.size() || words.back() != "UTC") return {};
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto number = base::parse_integer<int>(words[words.size() - 1 - parts.size() + i]);
    if (!number) return {};
    parts[i] = *number;
  }
  return seconds_of(std::chrono::year(parts[0]) / parts[1] / parts[2]) +
         ((parts[3] * 60 + parts[4]) * 60 + parts[5]);
}

}  // namespace

DueTime due_of_table(std::int64_t now) {
  return now - now % 60;
}

DueTime due_of_script(std::string_view path, std::int64_t now, std::int64_t offset) {
  using namespace std::chrono;
  if (path.contains("/cron.hourly/")) return now - (now + offset) % 3600;
  const sys_days day = floor<days>(sys_seconds(seconds(now + offset)));
  const year_month_day date(day);
  if (path.contains("/cron.weekly/")) return seconds_of(day - (weekday(day) - Monday));
  if (path.contains("/cron.monthly/")) return seconds_of(date.year() / date.month() / 1);
  return seconds_of(path.contains("/cron.yearly/") ? sys_days(date.year() / 1 / 1) : day);
}

std::vector<std::string> calendars_in(const std::vector<std::string>& values) {
  constexpr std::string_view kStart = "{ OnCalendar=";
  std::vector<std::string> calendars;
  for (const std::string& value : values) {
    if (value.starts_with(kStart))
      calendars.push_back(value.substr(0, value.find(" ; ")).substr(kStart.size()));
  }
  return calendars;
}

std::optional<DueTime> next_elapse_in(std::string_view output) {
  std::optional<DueTime> next;
  for (const std::string_view line : base::split(output, "\n")) {
    const bool counts = line.contains("Next elapse:") || line.contains("(in UTC):");
    if (const auto time = counts ? utc_time_in(line) : std::nullopt)
      next = std::min(*time, next.value_or(*time));
  }
  return next;
}

std::string to_text(const TimerNote& note) {
  std::string text(kNoteHeading);
  model::append_row(
      {base::cat(note.due), base::cat(note.since), base::cat(note.until), note.trigger}, text);
  return text;
}

TimerNote parse_timer_note(std::string_view text) {
  const std::vector<std::string_view> rows = model::rows_after(kNoteHeading, text);
  if (rows.empty()) return {};
  const model::Row row(rows.front());
  const auto number = [&](std::size_t i) {
    return base::parse_integer<std::int64_t>(row[i]).value_or(0);
  };
  return {row[3], number(0), number(1), number(2)};
}

}  // namespace systole::observer
