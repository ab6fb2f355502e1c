// ocf:systole:script: start, stop and monitor commands, or a Heartbeat script, as a resource.

#include <unistd.h>

#include <array>
#include <cstdlib>
#include <string>

#include "agents/command/auto_status.h"
#include "agents/command/shell.h"
#include "agents/command/state_file.h"
#include "agents/native/common/agent.h"
#include "lib/base/log.h"
#include "lib/base/shell_quote.h"
#include "lib/ocf/init_script.h"

namespace systole::command {
namespace {

using native::Action;
using native::bad_parameter;
using native::Call;
using native::Exit;
using native::misconfigured;
using native::Outcome;
using native::Parameter;

constexpr std::chrono::milliseconds kPollPause{100};
constexpr std::string_view kName = "script";

constexpr std::array kParameters = {
    Parameter{.name = "start_cmd",
              .summary = "Command that starts the service",
              .description = "A command line for /bin/sh. It must return while the service runs."},
    Parameter{.name = "stop_cmd", .summary = "Command that stops the service"},
    Parameter{
        .name = "monitor_cmd",
        .summary = "Command that tells whether the service runs",
        .description = "Without it, the agent only remembers whether it started the service."},
    Parameter{.name = "script",
              .summary = "Script that takes start, stop and status",
              .description =
                  "A path, or a name in /etc/ha.d/resource.d or /etc/init.d. It replaces "
                  "each of the three commands that is not set."},
    Parameter{.name = "arguments",
              .summary = "Arguments of the script",
              .description = "Shell words that come before the action, as in Heartbeat."},
    Parameter{.name = "status",
              .type = native::Type::kSelect,
              .choices = "exit lsb ocf heartbeat auto",
              .summary = "Convention of the monitor command",
              .description =
                  "A command that is killed by a signal has failed. "
                  "exit: 0 is running and other codes are stopped. lsb and ocf: the exit "
                  "codes of that standard. heartbeat: the exit code is 0 and the output "
                  "contains 'running' or 'OK'. auto: the command counts only after it has shown "
                  "the service running, or if it clearly reports a stopped service; otherwise "
                  "the agent remembers whether it started the service. The default is exit for "
                  "monitor_cmd, lsb for a script in /etc/init.d, and heartbeat for other scripts."},
    kUserParameter};

std::string script_path(const Call& call) {
  std::string name(call.text("script"));
  if (name.starts_with('/')) return name;
  std::string heartbeat = "/etc/ha.d/resource.d/" + name;
  return access(heartbeat.c_str(), X_OK) == 0 ? heartbeat : "/etc/init.d/" + name;
}

/// The command line of an action, and the parameter that it comes from. Empty if there is none.
struct Line {
  std::string text;
  std::string_view parameter;
};

Line line_for(const Call& call, std::string_view parameter, std::string_view action) {
  if (call.is_set(parameter) || !call.is_set("script")) {
    return {std::string(call.text(parameter)), parameter};
  }
  // `set` keeps a separator or a comment in the arguments from cutting off the action.
  return {base::cat("set -- ", call.text("arguments"), "\nexec ",
                    base::shell_quote(script_path(call)), " \"$@\" ", action),
          "script"};
}

bool has_monitor(const Call& call) {
  return call.is_set("monitor_cmd") || call.is_set("script");
}

std::string_view status_style(const Call& call) {
  if (call.is_set("status")) return call.text("status");
  if (call.is_set("monitor_cmd")) return "exit";
  const std::string path = script_path(call);
  return path.starts_with("/etc/init.d/") || path.starts_with("/etc/rc.d/init.d/") ? "lsb"
                                                                                   : "heartbeat";
}

State remembered(const Call& call) {
  return read_state(call, kName).value_or(State::kStarting);
}

/// What the answer of the monitor command says about the service.
Outcome state_from(const Call& call, const Line& line, const Answer& answer) {
  constexpr int kLastLsbStopped = 3;
  if (status_style(call) == "auto") return AutoStatus(call).judge(answer, remembered(call));
  if (!answer.problem.ok()) return answer.failure(line.parameter);
  const std::string_view style = status_style(call);
  if (answer.code == 0 && (style != "heartbeat" || text_says_running(answer.out))) return {};
  const bool failed = (style == "lsb" && answer.code > kLastLsbStopped) ||
                      (style == "ocf" && answer.code != static_cast<int>(Exit::kNotRunning));
  return failed ? answer.failure(line.parameter) : Outcome{Exit::kNotRunning, answer.summary};
}

Outcome service_state(const Call& call, Shell& shell) {
  if (!has_monitor(call)) {
    const State state = remembered(call);
    if (state == State::kStopped) return {Exit::kNotRunning};
    return state == State::kStarted ? Outcome{}
                                    : Outcome{Exit::kGeneric, "The start did not finish"};
  }
  Line line = line_for(call, "monitor_cmd", "status");
  if (line.parameter == "script" && status_style(call) == "lsb" &&
      ocf::needs_own_status(script_path(call))) {
    line.text = base::cat("set -- ", call.text("arguments"), "\nexec sh -c ",
                          base::shell_quote(ocf::kBothStatuses), " ",
                          base::shell_quote(script_path(call)), " \"$@\"");
  }
  return state_from(call, line, shell.run(line.text));
}

bool is_relative_path(std::string_view script) {
  return !script.starts_with('/') && script.find('/') != std::string_view::npos;
}

Outcome validate_with(const Call& call, Shell& shell) {
  for (const char* name : {"start_cmd", "stop_cmd"}) {
    if (call.is_set(name) || call.is_set("script")) continue;
    return misconfigured(bad_parameter(name, "is required unless 'script' is set"));
  }
  const std::string_view script = call.text("script");
  if (script.empty() && call.is_set("arguments")) {
    return misconfigured(bad_parameter("arguments", "needs the parameter 'script'"));
  }
  if (is_relative_path(script)) {
    return misconfigured(bad_parameter("script", "must be an absolute path or a name"));
  }
  Outcome valid = shell.validate({"start_cmd", "stop_cmd", "monitor_cmd", "arguments"});
  const bool local = call.action() != "validate-all" || call.check_level() != 0;
  if (!valid.ok() || script.empty() || !local || access(script_path(call).c_str(), X_OK) == 0) {
    return valid;
  }
  return {Exit::kInstalled, base::cat("Parameter 'script' names no executable file: ", script)};
}

Outcome validate(const Call& call) {
  Shell shell(call);
  return validate_with(call, shell);
}

Outcome remember(const Call& call, State state) {
  return native::outcome_of(write_state(call, kName, state));
}

Outcome forget(const Call& call) {
  if (const base::Result<void> removed = AutoStatus(call).forget(); !removed) {
    return native::failed(removed.error());
  }
  return remember(call, State::kStopped);
}

/// Repeats the monitor command until it gives `wanted` or the time is up.
Outcome wait_for_state(const Call& call, Shell& shell, Exit wanted) {
  Outcome state = service_state(call, shell);
  while (state.exit != wanted && shell.pause(kPollPause)) state = service_state(call, shell);
  if (state.exit == wanted) return {};
  return {Exit::kGeneric,
          base::cat("The service has not ", wanted == Exit::kSuccess ? "started" : "stopped",
                    " in time", state.reason.empty() ? "" : ": ", state.reason)};
}

bool is_auto(const Call& call) {
  return has_monitor(call) && status_style(call) == "auto";
}

/// A start for the convention `auto`. It succeeds without a confirmation, unless the status
/// shows that the service is stopped.
Outcome start_and_learn(const Call& call, Shell& shell) {
  constexpr std::chrono::seconds kPatience{5};
  const Line status_line = line_for(call, "monitor_cmd", "status");
  AutoStatus status(call);
  const Answer before = shell.run(status_line.text);
  if (status.judge(before, remembered(call)).ok()) return remember(call, State::kStarted);
  // A status that was killed has not shown its exit code for a stopped service.
  const Answer stopped = before.problem.exit == Exit::kGeneric ? Answer{} : before;
  if (Outcome saved = native::outcome_of(status.begin(stopped)); !saved.ok()) return saved;
  if (Outcome saved = remember(call, State::kStarting); !saved.ok()) return saved;
  const Line line = line_for(call, "start_cmd", "start");
  if (const Answer answer = shell.run(line.text); !answer.succeeded()) {
    return answer.failure(line.parameter);
  }
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  Answer after = shell.run(status_line.text);
  bool denied = false;
  while (!status.judge(after, State::kStarting).ok()) {
    // An attempt that the end of the action's time cuts short takes nothing back.
    if (after.problem.exit != Exit::kGeneric) denied = AutoStatus::shows_stopped(after);
    // An answer of 0 that says nothing will not change any more.
    const bool is_final = AutoStatus::is_refusal(after) || (after.succeeded() && after.out.empty());
    const bool gives_up = !denied && (is_final || std::chrono::steady_clock::now() >= deadline);
    if (gives_up || !shell.pause(kPollPause)) {
      if (denied) {
        return {Exit::kGeneric, "The service has not started in time. " +
                                    after.failure(status_line.parameter).reason};
      }
      base::log(
          base::LogLevel::kWarning,
          "The status does not show the service running, so it is not monitored until it does");
      break;
    }
    after = shell.run(status_line.text);
  }
  return remember(call, State::kStarted);
}

Outcome start(const Call& call) {
  Shell shell(call);
  if (Outcome valid = validate_with(call, shell); !valid.ok()) return valid;
  if (is_auto(call)) return start_and_learn(call, shell);
  Outcome before = service_state(call, shell);
  if (before.exit == Exit::kInstalled) return before;
  if (before.ok()) return remember(call, State::kStarted);
  if (Outcome saved = remember(call, State::kStarting); !saved.ok()) return saved;
  const Line line = line_for(call, "start_cmd", "start");
  const Answer answer = shell.run(line.text);
  // Without a monitor, the stop command of a service that is not installed would have to succeed.
  if (answer.problem.exit == Exit::kInstalled && !has_monitor(call)) forget(call);
  if (!answer.succeeded()) return answer.failure(line.parameter);
  const Outcome up = has_monitor(call) ? wait_for_state(call, shell, Exit::kSuccess) : Outcome{};
  return up.ok() ? remember(call, State::kStarted) : up;
}

bool has_usable_monitor(const Call& call, Shell& shell) {
  if (call.is_set("monitor_cmd")) return shell.validate({"monitor_cmd"}).ok();
  return call.is_set("script") && !is_relative_path(call.text("script")) &&
         shell.validate({"arguments"}).ok();
}

/// Whether the configuration is too broken for a start to have run any command, and the monitor
/// command does not find a service that was started in another way.
bool is_broken_and_stopped(const Call& call, Shell& shell) {
  if (remembered(call) != State::kStopped) return false;
  if (call.check() && validate_with(call, shell).exit != Exit::kConfigured) return false;
  if (!has_usable_monitor(call, shell)) return true;
  const Line line = line_for(call, "monitor_cmd", "status");
  const Answer answer = shell.run(line.text);
  // A command that was killed or timed out has not looked for the service.
  return answer.problem.exit != Exit::kGeneric && !state_from(call, line, answer).ok();
}

/// Whether "not running" rests only on the fact that this agent has not started the service.
bool is_presumed_stopped(const Call& call, Shell& shell) {
  return is_auto(call) &&
         !AutoStatus::shows_stopped(shell.run(line_for(call, "monitor_cmd", "status").text));
}

Outcome stop(const Call& call) {
  Shell shell(call);
  if (is_broken_and_stopped(call, shell)) return {};
  const Outcome before = service_state(call, shell);
  const bool stopped = before.exit == Exit::kNotRunning;
  if ((stopped || before.exit == Exit::kInstalled) && remembered(call) == State::kStopped &&
      !is_presumed_stopped(call, shell)) {
    return {};
  }
  // After a crash or an interrupted start, the stop command may still have something to clean up.
  // Many commands fail if the service is gone, which is not a failure of the stop.
  const Line line = line_for(call, "stop_cmd", "stop");
  if (line.text.empty()) return misconfigured(bad_parameter("stop_cmd", "is required"));
  const Answer answer = shell.run(line.text);
  const bool ended = answer.problem.exit != Exit::kGeneric;
  if (!answer.succeeded() && !(stopped && ended)) {
    return {Exit::kGeneric, answer.failure(line.parameter).reason};
  }
  if (!answer.succeeded() && is_auto(call)) {
    base::log(base::LogLevel::kWarning, answer.failure(line.parameter).reason, ", ignoring");
  }
  // An unproven status would go on repeating what the agent remembers.
  if (is_auto(call) && !AutoStatus(call).is_proven()) {
    if (Outcome forgotten = forget(call); !forgotten.ok()) return forgotten;
  }
  const Outcome down =
      has_monitor(call) ? wait_for_state(call, shell, Exit::kNotRunning) : Outcome{};
  return down.ok() ? forget(call) : down;
}

Outcome monitor(const Call& call) {
  Shell shell(call);
  if (is_broken_and_stopped(call, shell)) return {Exit::kNotRunning};
  Outcome state = service_state(call, shell);
  // A probe must not report a started service as stopped because its monitor command is gone.
  if (state.exit == Exit::kInstalled && remembered(call) != State::kStopped) {
    state.exit = Exit::kGeneric;
  }
  return state;
}

constexpr std::array kActions = {
    Action{.name = "start", .run = if_readable<kName, start>, .timeout = "60s"},
    Action{.name = "stop", .run = if_readable<kName, stop>, .timeout = "60s"},
    Action{.name = "monitor", .run = if_readable<kName, monitor>, .interval = "10s", .depth = "0"},
    Action{"validate-all", validate}};

constexpr native::Agent kAgent{
    kName, "Runs start, stop and monitor commands as a resource",
    "Manages a service with three commands, or with a script that follows the conventions of "
    "Heartbeat's resource.d. Start and stop return when the monitor command confirms them.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::command

int main(int argc, char** argv) {
  // The names of the conventions are often written in capitals, as in "LSB".
  if (const char* status = std::getenv("OCF_RESKEY_status")) {
    setenv("OCF_RESKEY_status", systole::base::to_lower(status).c_str(), 1);
  }
  return systole::native::run_agent(systole::command::kAgent, argc, argv);
}
