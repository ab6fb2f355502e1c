#include "lib/process/priority.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <optional>
#include <string>

#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::process {
namespace {

constexpr int kDaemonNice = -10;
/// Not -1000: a daemon that leaks nearly all memory should be killed before the services are.
constexpr int kDaemonOomScore = -900;
constexpr const char* kNiceVariable = "SYSTOLE_AGENT_NICE";
constexpr const char* kOomVariable = "SYSTOLE_AGENT_OOM_SCORE_ADJ";
constexpr const char* kOwnOomFile = "/proc/self/oom_score_adj";

std::optional<int> ordinary_nice;
std::string ordinary_oom_score;  ///< empty if it need not be changed

int read_oom_score(const std::string& path) {
  return base::parse_integer<int>(base::trim(read_file(path).value_or(""))).value_or(0);
}

bool write_oom_score(const char* path, std::string_view score) {
  const UniqueFd file(open(path, O_WRONLY | O_CLOEXEC));
  return file && write_all(file.get(), score);
}

std::optional<int> take_variable(const char* name) {
  const char* text = std::getenv(name);
  const auto value = base::parse_integer<int>(text != nullptr ? text : "");
  unsetenv(name);
  return value;
}

}  // namespace

base::Result<void> protect_from_oom_killer(pid_t pid) {
  const std::string path = base::cat("/proc/", pid, "/oom_score_adj");
  const int score = read_oom_score(path);
  if (score <= kDaemonOomScore) return {};
  if (write_oom_score(path.c_str(), std::to_string(kDaemonOomScore))) return {};
  const int error = errno;
  if (score > 0) write_oom_score(path.c_str(), "0");
  return system_error(base::cat("protect process ", pid, " from the OOM killer"), error);
}

base::Result<void> raise_priority() {
  const int niceness = getpriority(PRIO_PROCESS, 0);
  setenv(kNiceVariable, std::to_string(niceness).c_str(), 1);
  setenv(kOomVariable, std::to_string(read_oom_score(kOwnOomFile)).c_str(), 1);
  base::Result<void> done = protect_from_oom_killer(getpid());
  if (niceness > kDaemonNice && setpriority(PRIO_PROCESS, 0, kDaemonNice) != 0) {
    return system_error("raise the scheduling priority", errno);
  }
  return done;
}

void keep_priority_from_children() {
  ordinary_nice = take_variable(kNiceVariable);
  const std::optional<int> score = take_variable(kOomVariable);
  if (score && *score != read_oom_score(kOwnOomFile)) ordinary_oom_score = std::to_string(*score);
}

bool restore_priority() {
  // The kernel does not apply the score of a child of vfork() to its parent.
  if (!ordinary_oom_score.empty() && !write_oom_score(kOwnOomFile, ordinary_oom_score) &&
      (errno == EMFILE || errno == ENFILE)) {
    return false;
  }
  if (ordinary_nice) setpriority(PRIO_PROCESS, 0, *ordinary_nice);
  return true;
}

}  // namespace systole::process
