// ocf:systole:check: a Nagios plugin, a mon monitor or any command as a monitor or node attribute.

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <string>

#include "agents/command/check_result.h"
#include "agents/command/shell.h"
#include "agents/command/state_file.h"
#include "agents/native/common/agent.h"
#include "agents/native/common/small_file.h"
#include "lib/base/log.h"

namespace systole::command {
namespace {

using native::Action;
using native::Call;
using native::Exit;
using native::Outcome;
using native::Parameter;
using native::Type;

constexpr std::string_view kName = "check";
constexpr std::chrono::milliseconds kRetryPause{500};
constexpr int kNagiosWarning = 1;

constexpr std::array kParameters = {
    Parameter{
        .name = "command",
        .required = true,
        .summary = "Command that checks",
        .description = "A command line for /bin/sh. Exit code 0 means that the check passed."},
    Parameter{
        .name = "kind",
        .type = Type::kSelect,
        .default_value = "command",
        .choices = "command nagios mon",
        .summary = "Convention of the command",
        .description = "With nagios, exit code 1 is a warning. Otherwise every code but 0 fails."},
    Parameter{.name = "fail_on_warning",
              .type = Type::kBoolean,
              .default_value = "false",
              .summary = "Whether a Nagios warning fails the check"},
    Parameter{.name = "attribute",
              .unique_group = "attribute",
              .summary = "Node attribute for the result",
              .description =
                  "If set, a failed check does not fail the resource. This node attribute "
                  "is 1 while the check passes, and 0 otherwise."},
    Parameter{.name = "dampen",
              .type = Type::kDuration,
              .default_value = "0s",
              .summary = "Delay before a change of the attribute takes effect"},
    Parameter{.name = "attempts",
              .type = Type::kInteger,
              .default_value = "1",
              .minimum = 1,
              .maximum = 100,
              .summary = "Attempts before the check fails"},
    Parameter{.name = "fall",
              .type = Type::kInteger,
              .default_value = "1",
              .minimum = 1,
              .summary = "Failed monitors in a row before the check counts as failed"},
    Parameter{.name = "rise",
              .type = Type::kInteger,
              .default_value = "1",
              .minimum = 1,
              .summary = "Passed monitors in a row before the attribute returns to 1"},
    Parameter{.name = "timeout",
              .type = Type::kDuration,
              .default_value = "10s",
              .minimum = 1,
              .summary = "Time limit of one attempt"},
    kUserParameter};

Outcome attempt(const Call& call, Shell& shell) {
  // A slow check must leave time to set the attribute.
  const auto limit = std::min(call.duration("timeout"), call.timeout() * 3 / 4);
  Answer answer = shell.run(std::string(call.text("command")), limit);
  if (answer.succeeded()) return {};
  if (call.text("kind") != "nagios") return answer.failure("command");
  // Performance data follows the bar.
  answer.summary = std::string(base::trim(answer.summary.substr(0, answer.summary.find('|'))));
  if (answer.problem.ok() && answer.code == kNagiosWarning && !call.flag("fail_on_warning")) {
    base::log(base::LogLevel::kWarning, "The command warns: ", answer.summary);
    return {};
  }
  return answer.failure("command");
}

Outcome update_attribute(const Call& call, Shell& shell, const std::vector<std::string>& change) {
  const std::string_view folder = call.variable("HA_SBIN_DIR");
  std::vector<std::string> argv = {
      base::cat(folder.empty() ? "/usr/sbin" : folder, "/attrd_updater"), "--name",
      std::string(call.text("attribute"))};
  argv.insert(argv.end(), change.begin(), change.end());
  const Answer answer = shell.run_program(argv);
  return answer.succeeded() ? Outcome{} : answer.failure("attribute update");
}

std::string result_file(const Call& call) {
  return call.is_set("attribute") ? check_result_file(call, call.text("attribute"))
                                  : call.state_file("result");
}

/// The result that counts after `latest`, according to `fall` and `rise`. The first check of a
/// start decides alone.
Outcome tolerated(const Call& call, const Outcome& latest) {
  const std::string path = result_file(call);
  const std::optional<CheckResult> before =
      call.action() == "start" ? std::nullopt : read_check_result(path);
  const std::int64_t rise = call.is_set("attribute") ? call.integer("rise") : 1;
  CheckResult result{latest.ok()};
  if (before) result = before->after(latest.ok(), latest.ok() ? rise : call.integer("fall"));
  if (result != before) {
    // If the count cannot be kept, a tolerated failure could stay hidden for ever.
    if (const base::Result<void> written = write_check_result(path, result); !written) {
      base::log(base::LogLevel::kWarning, written.error().message, ", ignoring");
      return latest;
    }
  }
  if (result.passed == latest.ok()) return latest;
  if (!result.passed) return {Exit::kGeneric, "The command has not yet passed 'rise' times"};
  base::log(base::LogLevel::kWarning, latest.reason, ", ignoring");
  return {};
}

Outcome check_once(const Call& call, Shell& shell) {
  const auto last_attempt = std::chrono::steady_clock::now() + call.timeout() * 3 / 4 -
                            call.duration("timeout") - kRetryPause;
  Outcome result = attempt(call, shell);
  for (int64_t left = call.integer("attempts") - 1; left > 0 && !result.ok(); --left) {
    if (std::chrono::steady_clock::now() > last_attempt || !shell.pause(kRetryPause)) break;
    result = attempt(call, shell);
  }
  result = tolerated(call, result);
  if (!call.is_set("attribute")) return result;
  if (!result.ok()) base::log(base::LogLevel::kWarning, result.reason);
  const Outcome updated = update_attribute(call, shell,
                                           {"--update", result.ok() ? "1" : "0", "--delay",
                                            base::cat(call.duration("dampen").count(), "ms")});
  // The controller may be restarting. A failure would stop this resource and delete the attribute,
  // which moves healthy services away. The next monitor repeats the update.
  if (result.ok() && !updated.ok() && call.action() == "monitor") {
    base::log(base::LogLevel::kWarning, updated.reason, ", ignoring");
    return {};
  }
  // A command that is not installed says nothing about the node's health.
  return result.exit == Exit::kInstalled ? result : updated;
}

Outcome validate_with(const Call& call, Shell& shell) {
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  if (!std::ranges::all_of(call.text("attribute"), allowed)) {
    return native::misconfigured(
        native::bad_parameter("attribute", "may contain only letters, digits, '_', '-' and '.'"));
  }
  return shell.validate({"command"});
}

Outcome validate(const Call& call) {
  Shell shell(call);
  return validate_with(call, shell);
}

Outcome start(const Call& call) {
  Shell shell(call);
  if (Outcome valid = validate_with(call, shell); !valid.ok()) return valid;
  Outcome result = check_once(call, shell);
  // The service that is checked may have started only a moment ago.
  while (result.exit == Exit::kGeneric && !call.is_set("attribute") && shell.pause(kRetryPause)) {
    result = tolerated(call, attempt(call, shell));
  }
  if (!result.ok()) return result;
  return native::outcome_of(write_state(call, kName, State::kStarted));
}

Outcome stop(const Call& call) {
  if (call.is_set("attribute")) {
    Shell shell(call);
    // A failed stop would get the node fenced, although nothing is running.
    const Outcome deleted = update_attribute(call, shell, {"--delete"});
    if (!deleted.ok()) base::log(base::LogLevel::kWarning, deleted.reason, ", ignoring");
  }
  if (const base::Result<void> removed = native::remove_file(result_file(call)); !removed) {
    base::log(base::LogLevel::kWarning, removed.error().message, ", ignoring");
  }
  return native::outcome_of(write_state(call, kName, State::kStopped));
}

Outcome monitor(const Call& call) {
  if (read_state(call, kName).value_or(State::kStarted) == State::kStopped)
    return {Exit::kNotRunning};
  if (const base::Result<void> valid = call.check(); !valid) {
    return {Exit::kGeneric, valid.error().message};
  }
  Shell shell(call);
  Outcome result = check_once(call, shell);
  // The resource is started, so a probe must not report it as stopped.
  if (!result.ok()) result.exit = Exit::kGeneric;
  return result;
}

constexpr std::array kActions = {
    Action{.name = "start", .run = if_readable<kName, start>, .timeout = "60s"},
    Action{"stop", if_readable<kName, stop>},
    Action{.name = "monitor",
           .run = if_readable<kName, monitor>,
           .timeout = "30s",
           .interval = "10s",
           .depth = "0"},
    Action{"validate-all", validate}};

constexpr native::Agent kAgent{
    kName, "Runs a command as a health check",
    "Runs a Nagios plugin, a mon monitor or any other command at each monitor. A failed check "
    "either fails this resource or sets a node attribute to 0.",
    kParameters, kActions};

}  // namespace
}  // namespace systole::command

int main(int argc, char** argv) {
  return systole::native::run_agent(systole::command::kAgent, argc, argv);
}
