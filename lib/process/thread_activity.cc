#include "lib/process/thread_activity.h"

#include <unistd.h>

#include <cerrno>
#include <string>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::process {

base::ThreadActivity thread_activity(pid_t thread) {
  using State = base::ThreadActivity::State;
  const auto number = [](std::string_view text) {
    return base::parse_integer<std::int64_t>(text).value_or(0);
  };
  const std::string folder = base::cat("/proc/", thread, "/task/", thread);
  const auto status = read_file(folder + "/stat");
  if (!status) {
    const bool exhausted = errno == EMFILE || errno == ENFILE || errno == ENOMEM;
    return {.state = exhausted ? State::kUnknown : State::kAsleep};
  }
  // proc(5). The fields are counted from the end of the name, which may contain blanks.
  constexpr std::size_t kUserTime = 11;
  constexpr std::size_t kSystemTime = 12;
  const auto fields = base::split(std::string_view(*status).substr(status->rfind(')') + 1), " ");
  base::ThreadActivity activity;
  if (fields.size() <= kSystemTime) return activity;
  if (fields[0] == "R") activity.state = State::kRunnable;
  if (fields[0] == "D") activity.state = State::kUninterruptible;
  const std::string statistics = read_file(folder + "/schedstat").value_or("");
  if (const auto times = base::split(statistics, " "); times.size() >= 2 && times[0] != "0") {
    activity.ran = std::chrono::nanoseconds(number(times[0]));
    activity.waited = std::chrono::nanoseconds(number(times[1]));
  } else {
    const std::int64_t ticks = number(fields[kUserTime]) + number(fields[kSystemTime]);
    activity.ran = base::Milliseconds(ticks * 1000 / sysconf(_SC_CLK_TCK));
  }
  return activity;
}

}  // namespace systole::process
