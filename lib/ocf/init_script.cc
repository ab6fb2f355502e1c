#include "lib/ocf/init_script.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "lib/process/file.h"

namespace systole::ocf {
namespace {

/// Without the action, a script prints its usage and exits as if the service were stopped.
bool has_status_action(const std::string& script) {
  constexpr std::array kSigns = {"status)", "status|", "status\")", "status')", "init-d-script"};
  const std::string text = process::read_file(script).value_or("");
  return std::ranges::any_of(
      kSigns, [&](const char* sign) { return text.find(sign) != std::string::npos; });
}

}  // namespace

bool needs_own_status(const std::string& script) {
  std::string unit = script.substr(script.rfind('/') + 1);
  if (unit.ends_with(".sh")) unit.resize(unit.size() - 3);
  unit += ".service";
  if (access(("/run/systemd/generator.late/" + unit).c_str(), F_OK) != 0) return false;
  const auto processes =
      process::read_file("/sys/fs/cgroup/system.slice/" + unit + "/cgroup.procs");
  return processes.value_or("").empty() && has_status_action(script);
}

}  // namespace systole::ocf
