#include "lib/text/time_text.h"

#include <algorithm>
#include <cctype>
#include <ctime>
#include <optional>

#include "lib/base/iso8601.h"
#include "lib/base/strings.h"
#include "lib/base/written_time.h"

namespace systole::text {
namespace {

using base::cat;
using std::chrono::seconds;

constexpr std::string_view kDigits = "0123456789";

constexpr std::chrono::years kLongestDuration{200};
/// About the year 6400, where the history ends.
constexpr std::int64_t kLastSecond = (std::int64_t{1} << 47U) / 1000 - 1;

std::int64_t whole_seconds(Time time) {
  return std::chrono::floor<seconds>(time).time_since_epoch().count();
}

std::int32_t local_offset(std::int64_t at) {
  const auto instant = static_cast<std::time_t>(at);
  std::tm local{};
  return localtime_r(&instant, &local) == nullptr ? 0 : static_cast<std::int32_t>(local.tm_gmtoff);
}

/// "YYYY-MM-DD HH:MM:SS" and the offset.
std::string local_text(Time time) {
  const std::int64_t at = whole_seconds(time);
  return base::format_timestamp({at, local_offset(at)});
}

std::string fraction_text(Time time) {
  const auto rest = time - std::chrono::floor<seconds>(time);
  return cat(".", std::to_string(1000 + rest.count()).substr(1));
}

/// Takes ".25" from the front of `text` and returns 250.
std::int64_t take_thousandths(std::string_view& text) {
  if (!text.starts_with('.')) return 0;
  const std::size_t end = std::min(text.find_first_not_of(kDigits, 1), text.size());
  const std::string digits = cat(text.substr(1, end - 1), "000").substr(0, 3);
  text.remove_prefix(end);
  return base::parse_integer<std::int64_t>(digits).value_or(0);
}

std::optional<Milliseconds> parse_age(std::string_view text) {
  if (text.ends_with(" ago")) text.remove_suffix(4);
  if (text.starts_with('-')) text.remove_prefix(1);
  const bool has_unit = !text.empty() && std::isalpha(static_cast<unsigned char>(text.back())) != 0;
  return has_unit ? parse_strict_duration(text) : std::nullopt;
}

base::Result<Time> parse_instant(std::string text, Time now) {
  std::int64_t thousandths = 0;
  if (const std::size_t dot = text.find('.'); dot != std::string::npos) {
    std::string_view rest = std::string_view(text).substr(dot);
    thousandths = take_thousandths(rest);
    text = cat(text.substr(0, dot), rest);
  }
  const std::size_t colon = text.find(':');
  const bool clock_only = colon <= 2 || text.starts_with('T');
  // People mean their own midnight, and the CIB's parser would take that of UTC.
  if (colon == std::string::npos && text.find_first_of("T Z") == std::string::npos)
    text += " 00:00";
  const std::int64_t today = whole_seconds(now);
  auto parsed = base::parse_timestamp(text, {today, local_offset(today)});
  // The local offset of that day may differ from today's.
  if (parsed) parsed = base::parse_timestamp(text, {today, local_offset(parsed->seconds)});
  if (!parsed) return parsed.error();
  const std::int64_t bounded = std::clamp<std::int64_t>(parsed->seconds, 0, kLastSecond);
  const Time time = Time(seconds(bounded)) + Milliseconds(thousandths);
  return clock_only && time > now ? time - std::chrono::days(1) : time;
}

}  // namespace

std::optional<Milliseconds> parse_strict_duration(std::string_view text) {
  const std::optional<Milliseconds> length = base::intended_duration(text);
  if (!length) return std::nullopt;
  return std::min<Milliseconds>(*length, kLongestDuration);
}

base::Result<Time> parse_time(std::string_view text, Time now) {
  const std::string_view trimmed = base::trim(text);
  if (trimmed == "now") return now;
  if (const auto age = parse_age(trimmed)) return std::max(now - *age, Time());
  // A bare number is an age without its unit far more often than a date or a time.
  if (trimmed.size() == 8 || trimmed.find_first_not_of(kDigits) != std::string_view::npos) {
    if (auto time = parse_instant(std::string(trimmed), now)) return time;
  }
  return {base::Errc::kInvalidArgument,
          cat("'", text, "' is not a time; use an age such as 90s, 15m, 2h or 7d, or an ISO 8601 ",
              "time such as 2026-11-21 03:12, 03:12:04 or 2026-11-21T02:12:04Z")};
}

std::string utc_text(Time time) {
  const std::string text = base::format_utc(whole_seconds(time));
  return cat(text.substr(0, 10), "T", text.substr(11, 8), fraction_text(time), "Z");
}

std::string local_date(Time time) {
  return local_text(time).substr(0, 10);
}

std::string local_clock(Time time) {
  return local_text(time).substr(11, 8);
}

std::string local_clock_ms(Time time) {
  return local_clock(time) + fraction_text(time);
}

std::string seconds_text(Milliseconds length) {
  const std::int64_t count = std::max<std::int64_t>(length.count(), 0);
  if (count >= 99'950) return std::to_string((count + 500) / 1000);
  if (count >= 995) return cat((count + 50) / 1000, ".", (count + 50) / 100 % 10);
  if (count > 0 && count < 5) return cat("0.00", count);
  return cat("0.", std::to_string(100 + (count + 5) / 10).substr(1));
}

std::string duration_text(Milliseconds length) {
  const std::int64_t total = std::chrono::round<seconds>(length).count();
  if (total < 120) return cat(seconds_text(length), " s");
  if (total < 3600) return cat(total / 60, " min ", total % 60, " s");
  if (total < 86'400) return cat(total / 3600, " h ", total / 60 % 60, " min");
  return cat(total / 86'400, " d ", total / 3600 % 24, " h");
}

}  // namespace systole::text
