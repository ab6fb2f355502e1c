#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "lib/base/duration.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

/// A daemon that an agent starts. By default it is the agent's own program under another name.
namespace systole::native {

/// The descriptors that the daemon inherits.
inline constexpr int kDaemonSocket = 3;
inline constexpr int kDaemonPidFile = 4;

struct DaemonProcess {
  std::string_view title;    ///< for errors: "the health checker"
  std::string_view program;  ///< its argv[0]
  std::string pid_path;      ///< locked for as long as the daemon lives; its folder must exist
  std::string file = "/proc/self/exe";
};

/// Starts the daemon with one argument, unless it is running. The socket that `listen` creates
/// accepts requests when this returns.
base::Result<void> start_daemon(const DaemonProcess& daemon, std::string_view argument,
                                const std::function<base::Result<process::UniqueFd>()>& listen);

/// Ends the daemon, with SIGKILL if SIGTERM has not worked after `grace`, waits until it has
/// exited, and removes its files. Succeeds if it was not running.
base::Result<void> stop_daemon(const DaemonProcess& daemon, const std::string& socket_path,
                               base::Milliseconds grace);

/// The daemon calls this first: a child that inherited the lock would look like a running daemon.
/// False if start_daemon() has not started this process.
bool take_daemon_descriptors();

}  // namespace systole::native
