#include "lib/base/written_time.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "lib/base/iso8601.h"
#include "lib/base/strings.h"

namespace systole::base {
namespace {

constexpr std::string_view kDecimalDigits = "0123456789";

// Lengths are in milliseconds.
constexpr double kSecondLength = 1000;
constexpr double kMinuteLength = 60 * kSecondLength;
constexpr double kHourLength = 60 * kMinuteLength;
constexpr double kDayLength = 24 * kHourLength;
/// About 30,000 years. A time can be added to it without overflow.
constexpr double kLongestWritten = 1e15;

struct WrittenUnit {
  std::string_view spellings;  ///< each between two blanks
  double length;
};

constexpr std::array kWrittenUnits = {
    WrittenUnit{" w wk week weeks ", 7 * kDayLength},
    WrittenUnit{" d day days ", kDayLength},
    WrittenUnit{" h hr hrs hour hours ", kHourLength},
    WrittenUnit{" m min mins minute minutes ", kMinuteLength},
    WrittenUnit{" s sec secs second seconds ", kSecondLength},
    WrittenUnit{" ms msec msecs millisecond milliseconds ", 1},
    WrittenUnit{" us usec usecs microsecond microseconds ", 0.001},
};

/// Removes the leading characters of `text` that are in `set`, and returns them.
std::string_view take_run(std::string_view& text, std::string_view set) {
  const std::string_view run = text.substr(0, text.find_first_not_of(set));
  text.remove_prefix(run.size());
  return run;
}

/// Takes a decimal number. A comma before three digits may separate thousands, so it is ambiguous.
std::optional<double> take_decimal(std::string_view& text) {
  const std::string_view whole = take_run(text, kDecimalDigits);
  std::string_view fraction;
  if (text.starts_with('.') || text.starts_with(',')) {
    const bool is_comma = text.front() == ',';
    text.remove_prefix(1);
    fraction = take_run(text, kDecimalDigits);
    if (is_comma && fraction.size() == 3) return std::nullopt;
  }
  const auto digits = parse_integer<std::int64_t>(cat(whole, fraction));
  if (!digits) return std::nullopt;
  return static_cast<double>(*digits) / std::pow(10.0, static_cast<double>(fraction.size()));
}

std::optional<double> unit_length(std::string_view word) {
  if (word.empty()) return std::nullopt;
  const std::string whole_word = cat(" ", word, " ");
  for (const WrittenUnit& unit : kWrittenUnits) {
    if (unit.spellings.find(whole_word) != std::string_view::npos) return unit.length;
  }
  return std::nullopt;
}

/// "90", "1.5h" or "1h 30min". Units must get smaller, and only a single number may lack one.
std::optional<double> sum_of_terms(std::string_view text) {
  std::optional<double> sum;
  double previous_unit = kLongestWritten;
  while (!text.empty()) {
    const std::optional<double> number = take_decimal(text);
    take_run(text, " ");
    const std::string_view word = take_run(text, "abcdefghijklmnopqrstuvwxyz");
    take_run(text, " ");
    const bool is_bare_number = word.empty() && text.empty() && !sum;
    const std::optional<double> unit = is_bare_number ? kSecondLength : unit_length(word);
    if (!number || !unit || *unit >= previous_unit) return std::nullopt;
    sum = sum.value_or(0) + *number * *unit;
    previous_unit = *unit;
  }
  return sum;
}

/// "hh:mm:ss". Two fields could be hh:mm or mm:ss.
std::optional<double> clock_length(std::string_view text) {
  const std::vector<std::string_view> fields = split(text, ":");
  if (fields.size() != 3 || std::count(text.begin(), text.end(), ':') != 2) return std::nullopt;
  const auto hours = parse_integer<unsigned>(fields[0]);
  const auto minutes = parse_integer<unsigned>(fields[1]);
  const auto seconds = parse_integer<unsigned>(fields[2]);
  if (!hours || !minutes || !seconds) return std::nullopt;
  return *hours * kHourLength + *minutes * kMinuteLength + *seconds * kSecondLength;
}

/// What follows the P of an ISO 8601 duration, in lower case, with fractions.
std::optional<double> iso_length(std::string_view text) {
  std::optional<double> sum;
  bool in_time = false;
  while (!text.empty()) {
    in_time |= !take_run(text, "t").empty();
    take_run(text, "+");
    const std::optional<double> number = take_decimal(text);
    if (!number || text.empty()) return std::nullopt;
    std::optional<double> unit = unit_length(text.substr(0, 1));
    if (text.front() == 'y') unit = 365 * kDayLength;
    if (text.front() == 'm' && !in_time) unit = 30 * kDayLength;
    if (!unit) return std::nullopt;
    text.remove_prefix(1);
    sum = sum.value_or(0) + *number * *unit;
  }
  return sum;
}

/// Pacemaker's reading of the text after a time of day, as an offset that parse_timestamp() takes.
std::string usable_offset(std::string_view tail) {
  if (tail.find('Z') != std::string_view::npos) return "Z";
  const std::size_t blank = tail.find(' ');
  if (blank == std::string_view::npos) return {};
  tail = trim(tail.substr(blank));
  const std::string_view sign = take_run(tail, "+-");
  const std::string_view offset = take_run(tail, "0123456789:");
  return offset.empty() ? "Z" : cat(sign.empty() ? "+" : sign, offset);
}

/// Pads the year and the day of the year, which Pacemaker takes with any number of digits.
std::string usable_date(std::string_view date) {
  const std::size_t dash = date.find('-');
  if (dash == std::string_view::npos || dash == 0) return std::string(date);
  const auto padded = [](std::string_view digits, std::size_t width) {
    return cat(std::string(width - std::min(width, digits.size()), '0'), digits);
  };
  const std::string_view rest = date.substr(dash + 1);
  const bool is_ordinal = parse_integer<unsigned>(rest).has_value();
  return cat(padded(date.substr(0, dash), 4), "-", padded(rest, is_ordinal ? 3 : 0));
}

/// `text` without the parts that Pacemaker ignores.
std::string usable_timestamp(std::string_view text) {
  const bool is_time_only = text.starts_with('T') || (text.size() > 2 && text[2] == ':');
  std::string date = is_time_only ? "" : usable_date(take_run(text, "0123456789-W"));
  // Two digits alone, as in "01.02.2020", would pass for an hour of the current day.
  if (date.size() == 2) return {};
  const bool has_time = !take_run(text, "T ").empty() || is_time_only;
  if (!has_time) return date;
  if (text.empty() && !is_time_only) return date + "T00";
  const std::string_view clock = take_run(text, "0123456789:");
  return cat(date, "T", clock, usable_offset(text));
}

}  // namespace

std::optional<Milliseconds> intended_duration(std::string_view text) {
  const std::string lower_case = to_lower(trim(text));
  std::string_view rest = lower_case;
  if (rest.starts_with('+')) rest.remove_prefix(1);
  std::optional<double> length;
  if (rest.starts_with('p')) {
    length = iso_length(rest.substr(1));
  } else {
    length = rest.find(':') == std::string_view::npos ? sum_of_terms(rest) : clock_length(rest);
  }
  if (!length || *length > kLongestWritten || (*length > 0 && *length < 1)) return std::nullopt;
  return Milliseconds(std::llround(*length));
}

std::optional<Milliseconds> parse_monitor_interval(std::string_view text) {
  const Result<Milliseconds> standard = parse_duration(text);
  if (!standard || *standard == Milliseconds::zero()) return intended_duration(text);
  if (static_cast<double>(standard->count()) > kLongestWritten) return std::nullopt;
  return *standard;
}

std::string format_duration(Milliseconds length) {
  const std::int64_t count = length.count();
  if (count == 0) return "0";
  if (count % 3'600'000 == 0) return cat(count / 3'600'000, "h");
  if (count % 60'000 == 0) return cat(count / 60'000, "min");
  return count % 1000 == 0 ? cat(count / 1000, "s") : cat(count, "ms");
}

std::optional<Timestamp> parse_rule_date(std::string_view text, Timestamp now) {
  Result<Timestamp> time = parse_timestamp(text, now);
  if (!time) time = parse_timestamp(usable_timestamp(trim(text)), now);
  return time ? std::optional(*time) : std::nullopt;
}

}  // namespace systole::base
