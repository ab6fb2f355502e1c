#include "crmd/recorder/settings.h"

#include <optional>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/daemon/environment.h"

namespace systole::recorder {
namespace {

std::optional<int> read_setting(const char* name, int least, int most) {
  const std::string text = daemon::environment(name);
  const auto value = base::parse_integer<int>(base::trim(text));
  if (value && *value >= least && *value <= most) return value;
  if (!text.empty()) {
    base::log(base::LogLevel::kWarning, name, " is '", text, "', but must be a whole number from ",
              least, " to ", most, "; using the default");
  }
  return std::nullopt;
}

}  // namespace

history::Limits limits_from_environment() {
  history::Limits limits;
  if (const auto days = read_setting("SYSTOLE_HISTORY_DAYS", 1, 3650)) {
    limits.age = std::chrono::days(*days);
  }
  if (const auto size = read_setting("SYSTOLE_HISTORY_MIB", 8, 1 << 20)) {
    limits.bytes = std::int64_t{*size} << 20U;
  }
  return limits;
}

}  // namespace systole::recorder
