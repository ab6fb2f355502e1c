#include "agents/tester/descendants.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string_view>
#include <system_error>

#include "lib/base/strings.h"

namespace systole::tester {
namespace {

struct ProcessEntry {
  Descendant process;
  pid_t parent = 0;
  pid_t session = 0;
  bool alive = false;
};

/// The names in a folder of /proc. The folder may vanish at any time.
std::vector<std::string> proc_names(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    names.push_back(entry->path().filename().string());
  }
  return names;
}

/// proc(5): "pid (name) state ppid pgrp session ...". The name may contain any character.
std::optional<ProcessEntry> read_process(pid_t pid) {
  constexpr std::size_t kFlagsField = 6;
  constexpr std::size_t kThreadsField = 17;
  constexpr unsigned kExitingFlag = 0x4;  // the kernel's PF_EXITING
  std::ifstream file(base::cat("/proc/", pid, "/stat"));
  std::string text;
  std::getline(file, text, '\0');
  const std::size_t open = text.find('(');
  const std::size_t close = text.rfind(')');
  if (open == std::string::npos || close == std::string::npos) return std::nullopt;
  const auto fields = base::split(std::string_view(text).substr(close + 1), " \n");
  if (fields.size() <= kThreadsField) return std::nullopt;
  // A process whose main thread has exited is shown as a zombie while its other threads run.
  const bool last_thread = base::parse_integer<int>(fields[kThreadsField]).value_or(0) <= 1;
  const bool ended = last_thread && (fields[0] == "Z" || fields[0] == "X");
  const unsigned flags = base::parse_integer<unsigned>(fields[kFlagsField]).value_or(0);
  return ProcessEntry{.process = {.pid = pid,
                                  .name = text.substr(open + 1, close - open - 1),
                                  .exiting = last_thread && (flags & kExitingFlag) != 0},
                      .parent = base::parse_integer<pid_t>(fields[1]).value_or(0),
                      .session = base::parse_integer<pid_t>(fields[3]).value_or(0),
                      .alive = !ended};
}

std::multimap<pid_t, ProcessEntry> processes_by_parent() {
  std::multimap<pid_t, ProcessEntry> table;
  for (const std::string& name : proc_names("/proc")) {
    const std::optional<pid_t> pid = base::parse_integer<pid_t>(name);
    if (!pid) continue;
    if (const auto entry = read_process(*pid)) table.emplace(entry->parent, *entry);
  }
  return table;
}

/// The descendants of this process, without the subtrees of the processes that `prune` selects.
template <typename Prune>
std::vector<ProcessEntry> walk_descendants(const Prune& prune) {
  std::multimap<pid_t, ProcessEntry> table = processes_by_parent();
  std::vector<ProcessEntry> found;
  std::vector<pid_t> parents = {getpid()};
  while (!parents.empty()) {
    const auto [first, last] = table.equal_range(parents.back());
    parents.pop_back();
    for (auto child = first; child != last; ++child) {
      if (prune(child->second)) continue;
      found.push_back(child->second);
      parents.push_back(child->second.process.pid);
    }
    table.erase(first, last);
  }
  return found;
}

}  // namespace

Descendants::Descendants() {
  for (const ProcessEntry& each : walk_descendants([](const ProcessEntry&) { return false; })) {
    inherited_.insert(each.process.pid);
  }
  prctl(PR_GET_CHILD_SUBREAPER, &was_subreaper_);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
}

Descendants::~Descendants() {
  prctl(PR_SET_CHILD_SUBREAPER, was_subreaper_);
}

std::vector<Descendant> Descendants::list() const {
  // Agents run in sessions of their own, so a process in ours is the orphan of an inherited one.
  const pid_t own_session = getsid(0);
  const auto foreign = [&](const ProcessEntry& each) {
    return inherited_.contains(each.process.pid) || each.session == own_session;
  };
  std::vector<Descendant> alive;
  for (const ProcessEntry& each : walk_descendants(foreign)) {
    if (each.alive) alive.push_back(each.process);
  }
  return alive;
}

void Descendants::signal_all(int signal_number) const {
  for (const Descendant& each : list()) kill(each.pid, signal_number);
}

std::vector<Descendant> Descendants::with_broken_output() const {
  namespace fs = std::filesystem;
  std::set<std::string> read_pipes;
  std::vector<std::pair<Descendant, std::string>> writers;
  for (const Descendant& each : list()) {
    const std::string folder = base::cat("/proc/", each.pid, "/fd/");
    for (const std::string& number : proc_names(folder)) {
      std::error_code error;
      const std::string file = fs::read_symlink(folder + number, error).string();
      if (!file.starts_with("pipe:")) continue;
      // The permissions of the link show the mode in which the file is open.
      const fs::perms mode = fs::symlink_status(folder + number, error).permissions();
      if ((mode & fs::perms::owner_read) != fs::perms::none) read_pipes.insert(file);
      if (number == "1" || number == "2") writers.emplace_back(each, file);
    }
  }
  std::vector<Descendant> broken;
  for (const auto& [process, pipe] : writers) {
    const bool listed = !broken.empty() && broken.back().pid == process.pid;
    if (!listed && !read_pipes.contains(pipe)) broken.push_back(process);
  }
  return broken;
}

void Descendants::reap() {
  while (waitpid(-1, nullptr, WNOHANG) > 0) {
  }
}

std::string describe(const std::vector<Descendant>& processes) {
  std::vector<std::string> names;
  names.reserve(processes.size());
  for (const Descendant& each : processes)
    names.push_back(base::cat(each.name, " (", each.pid, ")"));
  return base::join(names, ", ");
}

}  // namespace systole::tester
