#include "agents/native/health/activity.h"

#include <unistd.h>

#include <algorithm>
#include <string>
#include <vector>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"
#include "lib/model/start_condition.h"

namespace systole::health {
namespace {

/// The start of a project or a guest can take this long before the check starts.
constexpr base::Milliseconds kLongestEngineStart = std::chrono::minutes(5);

/// The text between the first `key` and the end of its line.
std::string_view value_after(std::string_view text, std::string_view key) {
  const std::size_t at = text.find(key);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + key.size());
  return text.substr(0, text.find('\n'));
}

base::Milliseconds microseconds_after(std::string_view text, std::string_view key) {
  return base::Milliseconds(base::parse_integer<std::int64_t>(value_after(text, key)).value_or(0) /
                            1000);
}

/// io.stat exists only with IOAccounting=yes, but every control group has the pressure files.
base::Milliseconds busy_time(std::string_view group) {
  const auto read = [&](std::string_view file, std::string_view key) {
    const std::string path = base::cat("/sys/fs/cgroup", group, "/", file);
    return microseconds_after(native::read_file(path).value_or(""), key);
  };
  return read("cpu.stat", "usage_usec ") + read("cpu.pressure", "total=") +
         read("io.pressure", "total=");
}

/// Other tools can take a unit out of the group, or put it after the check.
bool was_started_by_cluster(std::string_view unit) {
  const std::string drop_in = base::cat("/run/systemd/system/", unit, ".d/", model::kStartDropIn);
  return access(drop_in.c_str(), F_OK) == 0;
}

}  // namespace

Activity read_activity(command::Shell& shell, std::string_view units, base::Milliseconds since) {
  std::vector<std::string> argv = {
      "/bin/systemctl", "show",
      "--property=Id,ActiveState,ControlGroup,ActiveEnterTimestampMonotonic", "--"};
  // These may belong to other services, so they count only for a service without units.
  if (base::trim(units).empty())
    argv.insert(argv.end(), {"docker-*.scope", "libpod-*.scope", "machine-*.scope"});
  for (const std::string_view unit : base::split(units, " ")) {
    if (was_started_by_cluster(unit)) argv.emplace_back(unit);
  }
  if (argv.back() == "--") return {};
  const std::string text = shell.run_program(std::move(argv)).out;
  Activity activity;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find("\n\n", begin), text.size());
    const std::string_view unit = std::string_view(text).substr(begin, end - begin);
    begin = end + 2;
    const base::Milliseconds started = microseconds_after(unit, "ActiveEnterTimestampMonotonic=");
    if (!value_after(unit, "Id=").ends_with(".scope")) {
      const std::string_view state = value_after(unit, "ActiveState=");
      activity.has_stopped_unit |= state != "active" && state != "reloading";
      activity.last_start = std::max(activity.last_start, started);
    } else if (started < since - kLongestEngineStart) {
      continue;
    }
    if (const std::string_view group = value_after(unit, "ControlGroup="); !group.empty())
      activity.busy += busy_time(group);
  }
  return activity;
}

}  // namespace systole::health
