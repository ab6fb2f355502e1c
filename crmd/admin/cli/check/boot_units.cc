#include "crmd/admin/cli/check/boot_units.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::check_command {
namespace {

namespace fs = std::filesystem;

/// A directory that cannot be read counts as empty.
std::vector<fs::path> entries_of(const fs::path& directory) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator each(directory, error); !error && each != fs::directory_iterator();
       each.increment(error)) {
    entries.push_back(each->path());
  }
  return entries;
}

bool has_entry(const fs::path& path) {
  std::error_code error;
  return fs::exists(fs::symlink_status(path, error));
}

/// Only a target starts a unit by itself. What another service wants starts with that.
bool is_wanted_by_target(const std::string& root, const std::string& unit) {
  const std::vector<fs::path> entries = entries_of(root + "/etc/systemd/system");
  return std::any_of(entries.begin(), entries.end(), [&](const fs::path& entry) {
    const std::string name = entry.filename();
    return (name.ends_with(".target.wants") || name.ends_with(".target.requires")) &&
           has_entry(entry / unit);
  });
}

bool has_start_link(const std::string& root, const std::string& script) {
  for (const char level : {'2', '3', '4', '5'}) {
    for (const fs::path& entry : entries_of(base::cat(root, "/etc/rc", level, ".d"))) {
      const std::string name = entry.filename();  // "S01nginx"
      if (name.size() > 3 && name.front() == 'S' && name.substr(3) == script) return true;
    }
  }
  return false;
}

}  // namespace

std::optional<std::string> unit_enabled_at_boot(const ocf::AgentName& agent,
                                                const std::string& root) {
  if (agent.standard != "systemd" && agent.standard != "service" && agent.standard != "lsb") {
    return std::nullopt;
  }
  std::string unit = ocf::unit_name(agent.type);
  if (unit.empty()) return std::nullopt;
  bool has_unit_file = false;
  for (const std::string& directory : ocf::AgentRoots().units) {
    const fs::path file = base::cat(root, directory, "/", unit);
    // systemd generates a unit for each init script; the script's links enable it.
    if (directory.find("generator") != std::string::npos || !has_entry(file)) continue;
    has_unit_file = true;
    std::error_code error;
    const fs::path target = fs::read_symlink(file, error);
    if (target == "/dev/null") return std::nullopt;                               // masked
    if (!error && unit.find('@') == std::string::npos) unit = target.filename();  // an alias
    break;
  }
  const bool enabled = is_wanted_by_target(root, unit) ||
                       (!has_unit_file && has_start_link(root, fs::path(unit).stem()));
  return enabled ? std::optional(unit) : std::nullopt;
}

}  // namespace systole::crmd::check_command
