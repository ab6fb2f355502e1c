#include "agents/remote/watchdog_check.h"

#include <string>

#include "agents/remote/paths.h"
#include "lib/base/strings.h"
#include "lib/base/watchdog_timeout.h"
#include "lib/daemon/environment.h"
#include "lib/process/file.h"

namespace systole::remoted {

std::optional<base::Milliseconds> sbd_timeout() {
  constexpr base::Milliseconds kSbdDefault{5000};
  const std::string text = process::read_file(kSbdPidFile).value_or("");
  const auto pid = base::parse_integer<int>(base::trim(text));
  if (!pid || process::read_file(base::cat("/proc/", *pid, "/comm")).value_or("") != "sbd\n") {
    return std::nullopt;
  }
  const auto time = base::parse_duration(daemon::environment("SBD_WATCHDOG_TIMEOUT"));
  return time && *time > base::Milliseconds::zero() ? *time : kSbdDefault;
}

base::Result<void> check_watchdog(std::string_view property,
                                  std::optional<base::Milliseconds> sbd) {
  const base::WatchdogTimeout timeout = base::parse_watchdog_timeout(property);
  if (timeout == base::WatchdogTimeout()) return {};
  if (!sbd) {
    return {base::Errc::kInvalidArgument,
            "the cluster relies on this node's watchdog, but sbd does not run"};
  }
  if (timeout.wait(*sbd) < *sbd) {
    return {base::Errc::kInvalidArgument,
            "stonith-watchdog-timeout is shorter than this node's SBD_WATCHDOG_TIMEOUT"};
  }
  return {};
}

}  // namespace systole::remoted
