#include "agents/native/common/agent.h"

#include <syslog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <optional>

#include "agents/native/common/metadata.h"
#include "agents/native/common/syslog_socket.h"
#include "lib/base/log.h"

namespace systole::native {
namespace {

constexpr std::array<std::string_view, 4> kLenientActions = {"monitor", "stop", "demote", "notify"};

struct Facility {
  std::string_view name;
  int number;
};
constexpr std::array<Facility, 10> kFacilities = {{{"daemon", LOG_DAEMON},
                                                   {"user", LOG_USER},
                                                   {"local0", LOG_LOCAL0},
                                                   {"local1", LOG_LOCAL1},
                                                   {"local2", LOG_LOCAL2},
                                                   {"local3", LOG_LOCAL3},
                                                   {"local4", LOG_LOCAL4},
                                                   {"local5", LOG_LOCAL5},
                                                   {"local6", LOG_LOCAL6},
                                                   {"local7", LOG_LOCAL7}}};

/// "ip(web-address)"
std::string log_tag;
std::optional<SyslogSocket> system_log;

void write_log(base::LogLevel level, std::string_view message) {
  const std::string text(message);
  if (system_log) system_log->send(level, text);
  std::fprintf(stderr, "%s: %s\n", log_tag.c_str(), text.c_str());
}

void start_logging(const Agent& agent, const Call& call) {
  log_tag = base::cat(agent.name, "(", call.instance(), ")");
  const auto facility =
      std::ranges::find(kFacilities, call.variable("HA_LOGFACILITY"), &Facility::name);
  if (facility != kFacilities.end()) system_log.emplace(log_tag, facility->number);
  base::set_log_sink(write_log);
  if (call.variable("HA_debug") == "1") base::set_log_level(base::LogLevel::kDebug);
}

Environment own_environment() {
  Environment environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable(*entry);
    const size_t equals = variable.find('=');
    if (equals == std::string_view::npos) continue;
    environment.emplace(variable.substr(0, equals), variable.substr(equals + 1));
  }
  return environment;
}

std::string usage_of(const Agent& agent) {
  std::vector<std::string> names;
  for (const Action& action : agent.actions) {
    if (std::ranges::find(names, action.name) == names.end()) names.emplace_back(action.name);
  }
  return base::cat("Usage: ", agent.name, " {", base::join(names, "|"), "|meta-data}\n",
                   agent.summary, ". Parameters are read from OCF_RESKEY_ variables.\n");
}

int print_text(const std::string& text) {
  const bool written = std::fputs(text.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
  return static_cast<int>(written ? Exit::kSuccess : Exit::kGeneric);
}

/// The cluster reads the reason up to the end of the line.
void print_reason(const Call& call, std::string reason) {
  std::ranges::replace(reason, '\n', ' ');
  if (reason.front() >= 'a' && reason.front() <= 'z') reason.front() += 'A' - 'a';
  std::string prefix(call.variable("OCF_EXIT_REASON_PREFIX"));
  if (prefix.empty()) prefix = "ocf-exit-reason:";
  std::fprintf(stderr, "%s%s\n", prefix.c_str(), reason.c_str());
}

Outcome as_monitor_result(const Call& call, Outcome outcome) {
  if (outcome.exit == Exit::kConfigured || outcome.exit == Exit::kArgs ||
      outcome.exit == Exit::kInstalled) {
    outcome.exit = call.is_probe() ? Exit::kNotRunning : Exit::kGeneric;
  }
  // A stopped resource is the normal result of a probe and needs no explanation.
  if (call.is_probe() && outcome.exit == Exit::kNotRunning) outcome.reason.clear();
  return outcome;
}

}  // namespace

Outcome dispatch(const Agent& agent, const Call& call) {
  const auto action = std::ranges::find(agent.actions, call.action(), &Action::name);
  if (action == agent.actions.end()) {
    return {Exit::kUnimplemented, base::cat("Action '", call.action(), "' is not supported")};
  }
  if (std::ranges::find(kLenientActions, action->name) == kLenientActions.end()) {
    for (const std::string& name : call.unknown_parameters()) {
      base::log(base::LogLevel::kWarning, "Parameter '", name, "' is unknown, ignoring");
    }
    if (const base::Result<void> valid = call.check(); !valid) return misconfigured(valid.error());
  }
  Outcome outcome = action->run(call);
  return action->name == "monitor" ? as_monitor_result(call, std::move(outcome)) : outcome;
}

int run_agent(const Agent& agent, int argc, const char* const* argv) {
  if (argc != 2) {
    std::fputs(usage_of(agent).c_str(), stderr);
    return static_cast<int>(Exit::kArgs);
  }
  const std::string action = argv[1];
  if (action == "meta-data") return print_text(metadata_of(agent));
  if (action == "help" || action == "usage" || action == "--help") {
    return print_text(usage_of(agent));
  }
  const Call call(agent.parameters, action, own_environment());
  start_logging(agent, call);
  const Outcome outcome = dispatch(agent, call);
  if (!outcome.reason.empty()) print_reason(call, outcome.reason);
  return static_cast<int>(outcome.exit);
}

}  // namespace systole::native
