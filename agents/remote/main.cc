// pacemaker-remoted: runs the agents of a remote node, a guest node or a bundle's container.

#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include "agents/executor/shell/systemd_units.h"
#include "agents/remote/container_init.h"
#include "agents/remote/paths.h"
#include "agents/remote/remote_daemon.h"
#include "lib/base/install_paths.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cli/command_line.h"
#include "lib/cli/help.h"
#include "lib/daemon/environment.h"
#include "lib/daemon/log_sink.h"
#include "lib/daemon/process_setup.h"
#include "lib/ipc/endpoints.h"
#include "lib/process/descriptor_limit.h"
#include "lib/process/priority.h"
#include "lib/remote/node_settings.h"

namespace systole::remoted {
namespace {

using base::EndCode;
using base::log;
using base::LogLevel;

constexpr const char* kName = "pacemaker-remoted";

enum OptionId { kLogFile = 1, kPort };

constexpr std::array kOptions = {
    cli::Option{kLogFile, "logfile", 'l', cli::Argument::kRequired, "FILE",
                "Write the log to this file (default: PCMK_logfile)"},
    cli::Option{kPort, "port", 'p', cli::Argument::kRequired, "PORT",
                "Listen on this TCP port (default: PCMK_remote_port, or 3121)"},
};
constexpr std::array kGroups = {cli::OptionGroup{"", "Application Options:", "", kOptions}};
constexpr cli::Program kProgram{
    .name = kName,
    .summary = "Run the cluster's resources on a remote node, a guest node or in a bundle",
    .groups = kGroups,
    .formats = ""};

/// Options become variables, so that they also reach the log and the agents.
void export_options(const cli::CommandLine& line) {
  if (const auto port = line.value(kPort)) setenv("PCMK_remote_port", port->c_str(), 1);
  if (const auto file = line.value(kLogFile)) {
    std::error_code ignored;
    setenv("PCMK_logfile", std::filesystem::absolute(*file, ignored).c_str(), 1);
  }
  if (line.verbosity > 0) setenv("PCMK_stderr", "1", 1);
  if (line.verbosity > 1) setenv("PCMK_debug", "yes", 1);
}

/// The shell functions of agents read these, and log to the same places as the daemon.
void export_agent_settings() {
  setenv("PCMK_service", kName, 1);
  const daemon::LogSettings settings = daemon::log_settings_from_environment(kName);
  if (!settings.file.empty()) setenv("HA_LOGFILE", settings.file.c_str(), 1);
  if (!settings.file.empty() && settings.debug) setenv("HA_DEBUGLOG", settings.file.c_str(), 1);
  setenv("HA_debug", settings.debug ? "1" : "0", 1);
  const std::string facility = daemon::environment("PCMK_logfacility");
  if (facility != "none")
    setenv("HA_LOGFACILITY", facility.empty() ? "daemon" : facility.c_str(), 1);
}

/// Agents keep their state here, and a container has no tmpfiles.d that would create it.
void make_agents_folder() {
  const char* const path = "/run/resource-agents";
  constexpr mode_t kMode = 01755;
  if (mkdir(path, kMode) == 0) chmod(path, kMode);
}

DaemonOptions daemon_options(std::uint16_t port) {
  namespace endpoint = ipc::endpoint;
  DaemonOptions options;
  options.address = daemon::environment("PCMK_remote_address");
  options.port = port;
  options.listener.read_key = remote::read_node_key;
  options.endpoints = {endpoint::kCibReadOnly, endpoint::kCibReadWrite, endpoint::kCibDaemon,
                       endpoint::kAttributes,  endpoint::kController,   endpoint::kFencer,
                       endpoint::kSupervisor};
  options.executor.state_folder = kStateFolder;
  options.executor.keeper_path = base::cat(base::kDaemonDirectory, "/systole-agent-keeper");
  options.executor.finder_path = base::cat(base::kDaemonDirectory, "/systole-watch-finder");
  for (char** variable = environ; *variable != nullptr; ++variable) {
    options.executor.environment.emplace_back(*variable);
  }
  return options;
}

EndCode cannot_start(const base::Error& error) {
  std::cerr << kName << ": " << error.message << "\n";
  log(LogLevel::kCritical, "cannot start: ", error.message);
  // An address or a port can become available later.
  return error.code == base::Errc::kIo ? EndCode::kError : EndCode::kFatal;
}

EndCode serve(std::uint16_t port) {
  // sbd looks for this name, also if the program was started through a link.
  prctl(PR_SET_NAME, kName);
  const auto raised = process::raise_priority();
  process::keep_priority_from_children();
  daemon::set_up_process(kName);
  if (!raised) base::log(base::LogLevel::kInfo, raised.error().message, ", ignoring");
  process::raise_descriptor_limit();
  make_agents_folder();
  export_agent_settings();
  daemon::EventLoop loop;
  executor::SystemdUnits units(loop, {.open = executor::open_system_bus});
  EndCode code = EndCode::kOk;
  DaemonOptions options = daemon_options(port);
  options.units = &units;
  options.on_end = [&](EndCode end) {
    code = end;
    loop.stop();
  };
  const auto started = RemoteDaemon::start(loop, options);
  if (!started) return cannot_start(started.error());
  const auto terminate = loop.on_signal(SIGTERM, [&] { (*started)->shut_down(); });
  if (!terminate) return cannot_start(terminate.error());
  const auto interrupt = loop.on_signal(SIGINT, [&] { (*started)->shut_down(); });
  if (!interrupt) return cannot_start(interrupt.error());
  if (const auto key = remote::read_node_key(); !key) {
    log(LogLevel::kWarning, "The cluster cannot connect yet: ", key.error().message);
  }
  log(LogLevel::kNotice, "Listening on TCP port ", port);
  loop.run();
  log(LogLevel::kNotice, "ended");
  return code;
}

int run(const cli::CommandLine& line) {
  const bool is_init = getpid() == 1;
  if (is_init) load_container_environment();
  export_options(line);
  const auto port = base::parse_integer<std::uint16_t>(remote::node_port());
  if (!port || *port == 0) {
    std::cerr << kName << ": the port must be a number from 1 to 65535, not '"
              << remote::node_port() << "'\n";
    return static_cast<int>(EndCode::kFatal);
  }
  if (is_init) {
    if (const std::optional<int> code = run_container_init()) return *code;
  }
  return static_cast<int>(serve(*port));
}

}  // namespace
}  // namespace systole::remoted

int main(int argc, char** argv) {
  namespace cli = systole::cli;
  namespace remoted = systole::remoted;
  // Not cli::run_tool(), which would send the log to standard error.
  const auto line = cli::parse_command_line(remoted::kProgram, {argv, argv + argc});
  if (!line || !line->arguments.empty()) {
    std::cerr << remoted::kName << ": "
              << (line ? "Unexpected argument " + line->arguments.front() : line.error().message)
              << "\n";
    return static_cast<int>(cli::ExitCode::kUsage);
  }
  if (line->help || line->version) {
    std::cout << (line->help ? cli::help_text(remoted::kProgram, *line->help)
                             : cli::version_text());
    return 0;
  }
  return remoted::run(*line);
}
