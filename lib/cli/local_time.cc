#include "lib/cli/local_time.h"

#include <array>
#include <ctime>
#include <optional>

#include "lib/base/iso8601.h"

namespace systole::cli {
namespace {

std::optional<std::tm> local_parts(std::time_t time) {
  std::tm parts{};
  return ::localtime_r(&time, &parts) == nullptr ? std::nullopt : std::optional(parts);
}

}  // namespace

base::Timestamp local_time(std::int64_t seconds) {
  const std::optional<std::tm> parts = local_parts(seconds);
  return {seconds, parts ? static_cast<std::int32_t>(parts->tm_gmtoff) : 0};
}

base::Timestamp local_now() {
  return local_time(std::time(nullptr));
}

std::string local_time_text(std::int64_t seconds) {
  const std::optional<std::tm> parts = local_parts(seconds);
  if (!parts) return std::to_string(seconds);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%a %b %e %H:%M:%S %Y", &*parts)};
}

std::string sortable_time_text(std::int64_t seconds) {
  if (!local_parts(seconds)) return std::to_string(seconds);
  return base::format_timestamp(local_time(seconds));
}

}  // namespace systole::cli
