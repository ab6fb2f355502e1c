#include "agents/executor/finder/daemons.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "agents/executor/finder/read_file.h"
#include "lib/base/strings.h"

namespace systole::executor::finder {
namespace {

constexpr std::string_view kResourceVariable = "OCF_RESOURCE_INSTANCE=";
/// A keeper has the environment of its agent. The kernel cuts its name to 15 characters.
constexpr std::string_view kKeeperName = "systole-agent-k";

struct ProcessStatus {
  std::string name;
  pid_t parent = 0;
  std::uint64_t started = 0;  ///< in clock ticks since boot
};

/// proc(5): "pid (name) state ppid ...", with the start time in field 22. The name may contain
/// blanks and parentheses.
std::optional<ProcessStatus> parse_status(std::string_view text) {
  constexpr std::size_t kStartTimeAfterName = 19;
  const std::size_t open = text.find('(');
  const std::size_t close = text.rfind(')');
  if (close == std::string_view::npos || open > close) return std::nullopt;
  const std::vector<std::string_view> fields = base::split(text.substr(close + 1), " \n");
  if (fields.size() <= kStartTimeAfterName) return std::nullopt;
  const auto parent = base::parse_integer<pid_t>(fields[1]);
  const auto started = base::parse_integer<std::uint64_t>(fields[kStartTimeAfterName]);
  if (!parent || !started) return std::nullopt;
  return ProcessStatus{.name = std::string(text.substr(open + 1, close - open - 1)),
                       .parent = *parent,
                       .started = *started};
}

std::map<pid_t, ProcessStatus> read_processes(const std::string& proc) {
  std::map<pid_t, ProcessStatus> processes;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(proc, error), end; !error && entry != end;
       entry.increment(error)) {
    const auto pid = base::parse_integer<pid_t>(entry->path().filename().native());
    if (!pid) continue;
    std::optional<ProcessStatus> status = parse_status(read_regular_file(entry->path() / "stat"));
    if (status) processes.emplace(*pid, *std::move(status));
  }
  return processes;
}

std::set<pid_t> ancestors_of(pid_t pid, const std::map<pid_t, ProcessStatus>& processes) {
  std::set<pid_t> ancestors;
  auto found = processes.find(pid);
  while (found != processes.end() && ancestors.insert(found->second.parent).second) {
    found = processes.find(found->second.parent);
  }
  ancestors.erase(0);
  ancestors.insert(1);
  return ancestors;
}

std::string resource_of(const std::string& proc, pid_t pid) {
  const std::string environment = read_regular_file(base::cat(proc, "/", pid, "/environ"));
  for (const std::string_view entry : base::split(environment, std::string_view("\0", 1))) {
    if (entry.starts_with(kResourceVariable)) {
      return std::string(entry.substr(kResourceVariable.size()));
    }
  }
  return {};
}

}  // namespace

std::vector<Daemon> find_daemons(const std::string& proc, pid_t self) {
  const std::map<pid_t, ProcessStatus> processes = read_processes(proc);
  const std::set<pid_t> adopters = ancestors_of(self, processes);
  std::vector<Daemon> daemons;
  for (const auto& [pid, status] : processes) {
    if (!adopters.contains(status.parent) || status.name == kKeeperName) continue;
    std::string resource = resource_of(proc, pid);
    if (!resource.empty()) daemons.push_back({.pid = pid, .resource = std::move(resource)});
  }
  std::stable_sort(daemons.begin(), daemons.end(), [&](const Daemon& a, const Daemon& b) {
    return processes.at(a.pid).started < processes.at(b.pid).started;
  });
  return daemons;
}

}  // namespace systole::executor::finder
