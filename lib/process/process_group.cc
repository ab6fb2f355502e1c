#include "lib/process/process_group.h"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::process {
namespace {

struct Stat {
  Survivor process;
  pid_t group = 0;
  pid_t session = 0;
  std::string layout{};
};

/// `fields` begin with the state. The kernel shows the stack as 0 to a reader without permission.
std::string layout_in(const std::vector<std::string_view>& fields) {
  constexpr std::size_t kStartCode = 23;
  constexpr std::size_t kStartStack = 25;
  if (fields.size() <= kStartStack || fields[kStartStack] == "0") return {};
  return base::cat(fields[kStartCode], " ", fields[kStartStack]);
}

/// proc(5): "pid (name) state ppid pgrp session ..."; the name may contain blanks and parentheses.
std::optional<Stat> parse_stat(pid_t pid, std::string_view text) {
  const std::size_t open = text.find('(');
  const std::size_t close = text.rfind(')');
  if (open == std::string_view::npos || close == std::string_view::npos || close < open) {
    return std::nullopt;
  }
  const auto fields = base::split(text.substr(close + 1), " \n");
  if (fields.size() < 4) return std::nullopt;
  const auto group = base::parse_integer<pid_t>(fields[2]);
  const auto session = base::parse_integer<pid_t>(fields[3]);
  if (!group || !session) return std::nullopt;
  return Stat{.process = {.pid = pid,
                          .name = std::string(text.substr(open + 1, close - open - 1)),
                          .state = fields[0][0]},
              .group = *group,
              .session = *session,
              .layout = layout_in(fields)};
}

std::optional<Stat> read_stat(pid_t pid) {
  const UniqueFd file(open(base::cat("/proc/", pid, "/stat").c_str(), O_RDONLY | O_CLOEXEC));
  if (!file) return std::nullopt;
  char buffer[1024];
  const ssize_t size = read(file.get(), buffer, sizeof buffer);
  if (size <= 0) return std::nullopt;
  return parse_stat(pid, std::string_view(buffer, static_cast<std::size_t>(size)));
}

template <typename Wanted>
std::vector<Survivor> live_processes(const Wanted& wanted) {
  std::vector<Survivor> found;
  const std::unique_ptr<DIR, int (*)(DIR*)> folder(opendir("/proc"), &closedir);
  if (!folder) return found;
  while (const dirent* entry = readdir(folder.get())) {
    const auto pid = base::parse_integer<pid_t>(entry->d_name);
    if (!pid) continue;
    const std::optional<Stat> stat = read_stat(*pid);
    if (!stat || stat->process.state == 'Z' || stat->process.state == 'X') continue;
    if (wanted(*stat)) found.push_back(stat->process);
  }
  return found;
}

}  // namespace

std::vector<Survivor> group_members(pid_t group) {
  return live_processes([group](const Stat& stat) { return stat.group == group; });
}

std::vector<Survivor> session_members(pid_t session) {
  return live_processes([session](const Stat& stat) { return stat.session == session; });
}

std::vector<Survivor> processes_named(std::string_view name) {
  return live_processes([name](const Stat& stat) { return stat.process.name == name; });
}

std::string memory_layout(pid_t pid) {
  const std::optional<Stat> stat = read_stat(pid);
  return stat ? stat->layout : std::string();
}

std::vector<Survivor> processes_with_layout(const std::string& layout) {
  if (layout.empty()) return {};
  return live_processes([&layout](const Stat& stat) { return stat.layout == layout; });
}

}  // namespace systole::process
