#include "crmd/survey/node/owners.h"

#include <signal.h>
#include <unistd.h>

#include <ctime>
#include <deque>

#include "crmd/survey/node/disk.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

/// Unlike a timeout in the parent, this works when both processes are stopped.
bool arm_own_kill() {
  sigevent action{};
  action.sigev_notify = SIGEV_SIGNAL;
  action.sigev_signo = SIGKILL;
  const itimerspec limit{{}, {0, std::chrono::nanoseconds(kOwnerScanLimit).count()}};
  timer_t timer{};
  return timer_create(CLOCK_MONOTONIC, &action, &timer) == 0 &&
         timer_settime(timer, 0, &limit, nullptr) == 0;
}

}  // namespace

int print_owners(const std::vector<std::string>& directories) {
  constexpr std::size_t kMostEntries = 3000;
  constexpr std::size_t kMostInOneFolder = 300;
  if (!arm_own_kill()) return 1;
  const auto end = std::chrono::steady_clock::now() + kOwnerScanLimit / 2;
  std::set<std::string> printed;
  std::deque<std::string> paths(directories.begin(), directories.end());
  for (std::size_t at = 0; at < paths.size() && std::chrono::steady_clock::now() < end; ++at) {
    struct stat status {};
    if (lstat(paths[at].c_str(), &status) != 0) continue;
    const std::string line = base::cat(status.st_uid, " ", status.st_gid, "\n");
    if (printed.insert(line).second && !process::write_all(STDOUT_FILENO, line)) return 1;
    if (!S_ISDIR(status.st_mode) || paths.size() >= kMostEntries) continue;
    for (std::string& each : list_folder(paths[at], kMostInOneFolder))
      paths.push_back(std::move(each));
  }
  return 0;
}

bool is_missing_on_mount(const std::string& path, Queries& queries) {
  // A process that cannot run finds no file at all.
  const auto answers = [&](const std::string& each) {
    return !queries.ask({{program_path(), "owners", each}}).value_or("").empty();
  };
  return !answers(path) && answers("/dev/null");
}

void find_owners(const std::vector<std::string>& directories, Queries& queries, AccountUse& use) {
  if (directories.empty()) return;
  Queries::Query query{{program_path(), "owners"}, std::chrono::seconds(110)};
  for (const std::string& each : directories) query.argv.push_back(each + "/.");
  const std::string output = queries.ask(query).value_or("");
  const std::vector<std::string_view> ids = base::split(output, " \n");
  for (std::size_t at = 0; at + 1 < ids.size(); at += 2) {
    use.owning_users.insert(base::parse_integer<std::uint32_t>(ids[at]).value_or(0));
    use.owning_groups.insert(base::parse_integer<std::uint32_t>(ids[at + 1]).value_or(0));
  }
}

}  // namespace systole::observer
