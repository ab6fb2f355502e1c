#include "agents/native/mirror/agent/watcher_process.h"

#include <filesystem>

#include "agents/native/common/daemon_process.h"
#include "agents/native/mirror/control/channel.h"
#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/base/install_paths.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr Seconds kStopGrace{5};

native::DaemonProcess process_of(const std::string& mirror) {
  return {.title = "the mirror's watcher",
          .program = kWatcherProgram,
          .pid_path = run_path(mirror, "pid"),
          .file = base::cat(base::kDaemonDirectory, "/", kWatcherProgram)};
}

}  // namespace

base::Result<void> start_watcher(const std::string& mirror) {
  return native::start_daemon(process_of(mirror), mirror,
                              [&] { return open_watcher_socket(mirror); });
}

base::Result<void> stop_watcher(const std::string& mirror) {
  return native::stop_daemon(process_of(mirror), run_path(mirror, "socket"), kStopGrace);
}

bool is_watcher_outdated(const std::string& mirror) {
  const std::string pid = process::read_file(process_of(mirror).pid_path).value_or("");
  std::error_code ignored;
  return std::filesystem::read_symlink(base::cat("/proc/", base::trim(pid), "/exe"), ignored)
      .native()
      .ends_with(" (deleted)");
}

base::Result<void> publish_stop(const std::string& mirror, std::string_view primitive,
                                base::Milliseconds timeout) {
  const auto output =
      run_tool({process_of(mirror).file, mirror, "stopped", std::string(primitive)}, timeout);
  return output ? base::Result<void>() : output.error();
}

}  // namespace systole::mirror
