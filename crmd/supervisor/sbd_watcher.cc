#include "crmd/supervisor/sbd_watcher.h"

#include <fstream>
#include <string_view>

#include "crmd/supervisor/process_finder.h"
#include "lib/base/strings.h"
#include "lib/daemon/demand_file.h"

namespace systole::supervisor {
namespace {

constexpr std::string_view kWatcherFile = "sbd-watcher";
constexpr std::string_view kWatcherFormat = "systole-sbd-watcher-1";

}  // namespace

base::Result<void> remember_sbd_watcher(const std::string& folder, pid_t pid) {
  return daemon::leave_demand(folder, kWatcherFile, base::cat(kWatcherFormat, " ", pid, "\n"));
}

bool sbd_watcher_is_running(const std::string& folder) {
  std::ifstream file(base::cat(folder, "/", kWatcherFile));
  std::string format;
  pid_t pid = 0;
  return file >> format >> pid && format == kWatcherFormat && is_sbd_process(pid);
}

bool is_sbd_process(pid_t pid) {
  return program_of(pid).ends_with("/sbd");
}

}  // namespace systole::supervisor
