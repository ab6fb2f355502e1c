#include "lib/base/watchdog_timeout.h"

#include "lib/base/strings.h"

namespace systole::base {

WatchdogTimeout parse_watchdog_timeout(std::string_view text) {
  text = trim(text);
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  // Pacemaker and sbd take no ISO 8601 duration here. To accept one would turn watchdog fencing on.
  if (to_lower(trim(text)).starts_with('p')) return {};
  const Milliseconds time = parse_duration(text).value_or(Milliseconds::zero());
  if (!negative) return {.fixed = time, .twice = false};
  return {.fixed = Milliseconds::zero(), .twice = time > Milliseconds::zero()};
}

}  // namespace systole::base
