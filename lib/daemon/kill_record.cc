#include "lib/daemon/kill_record.h"

#include <sys/stat.h>

#include <cstdlib>
#include <ctime>

#include "lib/base/strings.h"
#include "lib/daemon/demand_file.h"

namespace systole::daemon {
namespace {

std::string kill_record_name(std::string_view name, KillCause cause) {
  return base::cat("systole-killed-1-", name, cause == KillCause::kHang ? "-hang" : "-signal");
}

}  // namespace

base::Result<void> record_kill(const std::string& folder, std::string_view name, KillCause cause) {
  if (leave_demand(folder, kill_record_name(name, cause), "")) return {};
  return {base::Errc::kIo,
          base::cat("cannot record in ", folder, " that the ", name, " was killed")};
}

bool was_killed(const std::string& folder, std::string_view name, KillCause cause,
                std::chrono::seconds within) {
  struct stat info = {};
  // The clock may have been set back since.
  return lstat(base::cat(folder, "/", kill_record_name(name, cause)).c_str(), &info) == 0 &&
         std::abs(std::time(nullptr) - info.st_mtime) < within.count();
}

}  // namespace systole::daemon
