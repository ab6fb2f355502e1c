#include "agents/native/ip/announcers.h"

#include <thread>
#include <vector>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"

namespace systole::native::ip {
namespace {

/// The first line of the file. Each further line is "PID START_TIME".
constexpr std::string_view kListVersion = "systole-ip-announcers 1\n";
/// The position of the start time in /proc/PID/stat, counted from the state.
constexpr size_t kStartTimeField = 19;
constexpr size_t kFlagsField = 6;
/// The kernel's PF_EXITING. Such a process sends nothing more, although the kernel needs another
/// 10 ms or more to close its packet socket.
constexpr unsigned kExitingFlag = 0x4;

/// The line of a process, or an empty text if it has ended. The start time exposes a reused id.
std::string line_of(std::string_view pid) {
  const std::string stat = read_file(base::cat("/proc/", pid, "/stat")).value_or("");
  const auto fields = base::split(std::string_view(stat).substr(stat.rfind(')') + 1), " ");
  if (fields.size() <= kStartTimeField || fields[0] == "Z" || fields[0] == "X") return "";
  if ((base::parse_integer<unsigned>(fields[kFlagsField]).value_or(0) & kExitingFlag) != 0) {
    return "";
  }
  return base::cat(pid, " ", fields[kStartTimeField]);
}

std::string living_lines(const std::string& path) {
  const std::string list = read_file(path).value_or("");
  std::string living;
  if (!list.starts_with(kListVersion)) return living;
  for (const auto line : base::split(std::string_view(list).substr(kListVersion.size()), "\n")) {
    if (line_of(line.substr(0, line.find(' '))) == line) living += base::cat(line, "\n");
  }
  return living;
}

}  // namespace

base::Result<void> record_announcer(const std::string& path, pid_t pid) {
  return replace_file(path,
                      base::cat(kListVersion, living_lines(path), line_of(base::cat(pid)), "\n"));
}

base::Result<void> await_announcers(const std::string& path, std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!living_lines(path).empty()) {
    if (std::chrono::steady_clock::now() >= deadline) {
      return {base::Errc::kTimeout, "the background announcements have not ended"};
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return remove_file(path);
}

}  // namespace systole::native::ip
