#include "agents/executor/core/watch_target.h"

#include <array>
#include <map>

#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"

namespace systole::executor {
namespace {

using Kind = WatchTarget::Kind;

/// An OCF agent for which one parameter names the thing to watch.
struct KnownAgent {
  std::string_view type;
  Kind kind;
  std::string_view parameter;
  std::string_view default_value;
};

// The provider is not compared, because sites copy Debian's agents into a provider of their own.
// A wrong guess costs at most an early monitor.
constexpr std::array kKnownAgents = {
    KnownAgent{"nginx", Kind::kNginx, "configfile", "/etc/nginx/nginx.conf"},
    KnownAgent{"apache", Kind::kApache, "configfile", "/etc/apache2/apache2.conf"},
    KnownAgent{"mysql", Kind::kPidFile, "pid", "/var/run/mysqld/mysqld.pid"},
    KnownAgent{"mariadb", Kind::kPidFile, "pid", "/var/run/mysqld/mysqld.pid"},
};

/// The names that other agents give to the parameter for their PID file.
constexpr std::array<std::string_view, 3> kPidFileParameters = {"pid", "pidfile", "pid_file"};
constexpr std::string_view kApacheEnvFiles = "/etc/apache2/envvars";

std::string_view parameter_or(const Operation& operation, std::string_view name,
                              std::string_view default_value) {
  for (const Parameter& each : operation.parameters) {
    if (each.name == name && !each.value.empty()) return each.value;
  }
  return default_value;
}

bool is_recurring_monitor(const Operation& operation) {
  return operation.recurring() && operation.action == "monitor";
}

/// Whether a stop at the moment of a crash can fail, which would get the node fenced.
bool cannot_stop_after_crash(const Agent& agent, const Operation& monitor) {
  // PAF cannot stop a crashed PostgreSQL while one of its backends still runs a statement.
  if (agent.type == "pgsqlms") return true;
  // mysqld_safe, the default, restarts a crashed server. A stop misses the new one while it starts.
  const std::string_view binary = parameter_or(monitor, "binary", "mysqld_safe");
  return (agent.type == "mysql" || agent.type == "mariadb") &&
         binary.find("safe") != std::string_view::npos;
}

WatchTarget ocf_target(const Agent& agent, const Operation& monitor) {
  const model::AgentTraits traits = model::traits_of(agent);
  const std::string identity(parameter_or(monitor, traits.identity, ""));
  if (!identity.empty()) {
    if (traits.is(model::AgentRole::kAddress)) return {.kind = Kind::kAddress, .subject = identity};
    if (traits.is(model::AgentRole::kMount)) return {.kind = Kind::kMount, .subject = identity};
  }
  for (const KnownAgent& known : kKnownAgents) {
    if (known.type != agent.type) continue;
    const std::string_view subject = parameter_or(monitor, known.parameter, known.default_value);
    if (subject.empty()) break;
    WatchTarget target{.kind = known.kind, .subject = std::string(subject)};
    if (known.kind == Kind::kApache) {
      target.env_files = parameter_or(monitor, "envfiles", kApacheEnvFiles);
    }
    return target;
  }
  for (const std::string_view name : kPidFileParameters) {
    const std::string_view path = parameter_or(monitor, name, "");
    if (path.starts_with('/')) return {.kind = Kind::kPidFile, .subject = std::string(path)};
  }
  return {.kind = Kind::kProcesses};
}

std::optional<WatchTarget> current_target(const State& state, const std::string& name) {
  const auto resource = state.resources.find(name);
  if (resource == state.resources.end() || resource->second.removed) return std::nullopt;
  for (const auto& [call, action] : state.actions) {
    if (action.operation.resource == name && !action.cancelled &&
        is_event_driven(action.operation)) {
      return watch_target(resource->second.resource.agent, action.operation);
    }
  }
  return std::nullopt;
}

WatchUpdate::Monitor monitor_outcome(const OperationRecord& record) {
  using model::ExitCode;
  // A record without a report is of a new request, whose last result answered an earlier one.
  if (record.run != RunId() || !record.reported) return WatchUpdate::Monitor::kNoResult;
  const ExitCode code = record.last_code;
  const bool active = record.last_status == model::ExecutionStatus::kDone &&
                      (code == ExitCode::kOk || code == ExitCode::kRunningPromoted ||
                       code == ExitCode::kDegraded || code == ExitCode::kDegradedPromoted);
  return active ? WatchUpdate::Monitor::kActive : WatchUpdate::Monitor::kNotHealthy;
}

/// The record of such a monitor still has the result of an earlier run.
bool is_being_repeated(const State& state, CallId call) {
  const auto found = state.actions.find(call);
  return found != state.actions.end() && found->second.attempts.any();
}

/// The result in an effect. A cancellation is delivered, persisted, or both.
const OperationResult* result_in(const Effect& effect) {
  if (const auto* deliver = std::get_if<Deliver>(&effect)) return &deliver->result;
  const auto* persist = std::get_if<Persist>(&effect);
  const auto* held = persist == nullptr ? nullptr : std::get_if<ResultRecord>(&persist->record);
  return held == nullptr ? nullptr : &held->result;
}

}  // namespace

bool is_event_driven(const Operation& operation) {
  return is_recurring_monitor(operation) &&
         base::parse_bool(parameter_or(operation, kEventDrivenParameter, "")).value_or(true);
}

std::optional<std::string> invalid_event_driven(const Operation& operation) {
  const std::string_view value = parameter_or(operation, kEventDrivenParameter, "");
  if (value.empty() || base::parse_bool(value).has_value()) return std::nullopt;
  return std::string(value);
}

std::optional<WatchTarget> watch_target(const Agent& agent, const Operation& monitor) {
  if (agent.standard == "ocf" && cannot_stop_after_crash(agent, monitor)) return std::nullopt;
  if (agent.standard == "ocf") return ocf_target(agent, monitor);
  if (agent.standard == "systemd" || agent.standard == "service") {
    return WatchTarget{.kind = Kind::kUnit, .subject = agent.type};
  }
  return std::nullopt;
}

std::vector<WatchUpdate> watch_updates(const State& state, const Effects& effects) {
  std::map<std::string, WatchUpdate::Monitor> touched;
  for (const Effect& effect : effects) {
    const OperationResult* result = result_in(effect);
    if (result != nullptr && is_recurring_monitor(result->operation)) {
      touched.try_emplace(result->operation.resource, WatchUpdate::Monitor::kNoResult);
    }
    const auto* persist = std::get_if<Persist>(&effect);
    const auto* record =
        persist == nullptr ? nullptr : std::get_if<OperationRecord>(&persist->record);
    if (record == nullptr || !is_recurring_monitor(record->operation)) continue;
    WatchUpdate::Monitor& outcome = touched[record->operation.resource];
    if (is_being_repeated(state, record->call)) continue;
    if (outcome == WatchUpdate::Monitor::kNoResult) outcome = monitor_outcome(*record);
  }
  std::vector<WatchUpdate> updates;
  updates.reserve(touched.size());
  for (const auto& [resource, outcome] : touched) {
    updates.push_back(
        {.resource = resource, .target = current_target(state, resource), .monitor = outcome});
  }
  return updates;
}

}  // namespace systole::executor
