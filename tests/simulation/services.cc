#include "tests/simulation/services.h"

#include <algorithm>
#include <utility>

#include "tests/simulation/audit.h"

namespace systole::simulation {

using model::ExitCode;

namespace {

void end_service(Instance& instance) {
  instance.active = false;
  instance.healthy = false;
  instance.promoted = false;
  instance.announced.clear();
  instance.owed.clear();
}

}  // namespace

std::string_view parameter_of(const executor::Operation& operation, std::string_view name) {
  for (const executor::Parameter& parameter : operation.parameters) {
    if (parameter.name == name) return parameter.value;
  }
  return {};
}

Services::Services(World& world, Audit& audit, std::string host)
    : world_(world), audit_(audit), host_(std::move(host)) {
  audit.add_host(*this);
}

void Services::power_on() {
  powered_ = true;
  ++boots_;
  failed_stop_ = false;
  note_fenced();
}

void Services::power_off() {
  powered_ = false;
  for (auto& [primitive, instance] : instances_) {
    instance.awaits_fencing = instance.awaits_fencing || instance.active;
    end_service(instance);
    set_seeming(primitive, false, false, true);
  }
  busy_.clear();
  if (std::exchange(reported_dead_, false)) note_fenced();
}

void Services::note_fenced() {
  for (auto& [primitive, instance] : instances_) instance.awaits_fencing = false;
}

bool Services::is_idle() const {
  return std::ranges::none_of(instances_, [](const auto& entry) {
    return entry.second.active || entry.second.counts_as_started;
  });
}

Microseconds Services::operation_begin(const Run& run) const {
  const auto killed = killed_runs_.find({run.operation.resource, run.operation.action, run.begin});
  return killed == killed_runs_.end() ? run.begin : killed->second;
}

void Services::abort(const Run& run) {
  killed_runs_[{run.operation.resource, run.operation.action, world_.now()}] = operation_begin(run);
  busy_.erase(run.operation.resource);
  if (run.operation.action == "stop" || run.operation.action == "demote") {
    failed_runs_.push_back({service_of(run.operation.resource), run.begin, world_.now()});
  }
  failed_stop_ = failed_stop_ || run.operation.action == "stop";
}

void Services::kill(const std::string& primitive) {
  world_.trace(primitive, " dies on ", host_);
  world_.count(Fault::kServiceDies);
  end_service(at(primitive));
  ++changes_;
}

void Services::set_seeming(const std::string& id, bool started, bool promoted, bool by_fault) {
  Instance& instance = at(id);
  const End end{world_.now(), by_fault};
  if (instance.seems_started && !started) ends_[{service_of(id), false}] = end;
  if (instance.seems_promoted && !promoted) ends_[{service_of(id), true}] = end;
  if (instance.seems_started != started || instance.seems_promoted != promoted) ++changes_;
  instance.seems_started = started;
  instance.seems_promoted = promoted;
}

void Services::note_result(const executor::Operation& operation, ExitCode code) {
  const std::string& action = operation.action;
  if (!operation.recurring()) ++changes_;
  const bool ok = code == ExitCode::kOk || code == ExitCode::kRunningPromoted;
  const bool shows_health =
      action == "start" || action == "monitor" || action == "promote" || action == "migrate_from";
  if (action == "notify" || (ok && !shows_health)) return;
  set_seeming(operation.resource, ok, ok && at(operation.resource).counts_as_promoted, true);
}

void Services::delay_next(std::string action, std::string primitive, Microseconds time) {
  delayed_action_ = std::move(action);
  delayed_primitive_ = std::move(primitive);
  delay_ = time;
}

void Services::draw_faults(Run& run) {
  const executor::Operation& operation = run.operation;
  run.duration = world_.between(2ms, world_.chance(85) ? 200ms : 2s);
  if (operation.recurring()) run.duration = world_.between(2ms, 50ms);
  if (operation.action == delayed_action_ && service_of(operation.resource) == delayed_primitive_) {
    delayed_primitive_.clear();
    run.duration = delay_;
    delayed_until_ = world_.now() + delay_;
    return;
  }
  // There are many more monitors than other operations.
  if (operation.action == "monitor" && !world_.chance(15)) return;
  if (world_.strikes(Fault::kAgentTimesOut)) {
    run.times_out = true;
    run.duration = operation.timeout;
    return;
  }
  if (world_.strikes(Fault::kAgentVerySlow)) {
    run.duration = world_.between(3s, world_.chance(70) ? 12s : operation.timeout - 1s);
  }
  run.fails = world_.strikes(operation.action == "stop" ? Fault::kStopFails : Fault::kAgentFails);
}

Services::Run Services::begin(const executor::Operation& operation) {
  Run run{.operation = operation, .begin = world_.now()};
  draw_faults(run);
  if (operation.action == "start") {
    ++starts_[operation.resource];
    run.fails = run.fails || operation.resource == unstartable_;
  }
  audit_.agent_begins(*this, operation);
  Instance& instance = at(operation.resource);
  busy_.insert(operation.resource);
  if (operation.recurring()) {
    instance.monitored_at[operation.interval] = world_.now();
    monitored_ids_[operation.resource] = world_.now();
  }
  const std::string& action = operation.action;
  if (action == "start" && !instance.healthy) {
    instance.active = true;
    instance.activated_at = world_.now();
    instance.counts_as_started = false;
    instance.counts_as_promoted = false;
    instance.parameter = parameter_of(operation, "p");
  } else if (action == "promote" && instance.healthy) {
    instance.promoted = true;
  } else if (action == "stop" || action == "demote") {
    instance.counts_as_promoted = false;
    instance.counts_as_started = instance.counts_as_started && action == "demote";
    set_seeming(operation.resource, instance.seems_started && action == "demote", false, false);
    ++changes_;
  } else if (action == "notify") {
    // An agent that fails or is killed has still been notified.
    audit_.notified(instance, operation);
  } else if (action == "migrate_to") {
    run.target_boots = audit_.host(parameter_of(operation, "CRM_meta_migrate_target")).boots();
  }
  if (action == "start" || action == "promote") audit_.check_limits(*this, operation);
  return run;
}

executor::AgentResult Services::finish(const Run& run) {
  const executor::Operation& operation = run.operation;
  Instance& instance = at(operation.resource);
  busy_.erase(operation.resource);
  executor::AgentResult result{
      .code = ExitCode::kGenericError,
      .status = run.times_out ? model::ExecutionStatus::kTimedOut : model::ExecutionStatus::kDone};
  if (operation.action == "notify") {
    if (!run.fails && !run.times_out) result.code = ExitCode::kOk;
  } else if (!run.fails && !run.times_out) {
    result.code = complete(run, instance);
  } else if (operation.action != "monitor" && operation.action != "migrate_to") {
    instance.healthy = false;
    failed_stop_ = failed_stop_ || operation.action == "stop";
  }
  result.run_time = std::chrono::floor<base::Milliseconds>(run.duration);
  const bool was_running = instance.seems_started;
  note_result(operation, result.code);
  if (was_running && operation.action != "notify" && result.code != ExitCode::kOk &&
      result.code != ExitCode::kRunningPromoted) {
    failed_runs_.push_back({service_of(operation.resource), operation_begin(run), world_.now()});
  }
  audit_.agent_ended(*this, operation, result);
  return result;
}

ExitCode Services::complete(const Run& run, Instance& instance) {
  const executor::Operation& operation = run.operation;
  const std::string& action = operation.action;
  if (action == "monitor") return monitor(operation, instance);
  if (action == "migrate_to") return migrate(run, instance);
  if (action == "stop") {
    instance = {};
    publish_score(operation.resource);
    return ExitCode::kOk;
  }
  if (!instance.active) return ExitCode::kNotRunning;
  if (action == "start") {
    if (!std::exchange(instance.healthy, true)) {
      instance.started_at = world_.now();
      instance.rediscovered = false;
      instance.recorded_late.reset();
      instance.score = static_cast<int>(world_.random().between(1, 9));
    }
    instance.counts_as_started = true;
    publish_score(operation.resource);
    return ExitCode::kOk;
  }
  if (action == "demote") {
    instance.promoted = false;
    instance.was_demoted = true;
  }
  if (!instance.healthy) return ExitCode::kGenericError;
  if (action == "promote") {
    if (!std::exchange(instance.counts_as_promoted, true)) instance.promoted_at = world_.now();
  }
  return ExitCode::kOk;
}

ExitCode Services::monitor(const executor::Operation& operation, Instance& instance) {
  if (!instance.active) return ExitCode::kNotRunning;
  if (!operation.recurring()) instance.rediscovered = true;
  if (!instance.healthy) {
    return instance.promoted ? ExitCode::kFailedPromoted : ExitCode::kGenericError;
  }
  instance.counts_as_started = true;
  instance.counts_as_promoted = instance.promoted;
  publish_score(operation.resource);
  return instance.promoted ? ExitCode::kRunningPromoted : ExitCode::kOk;
}

/// As with a virtual machine, the service runs on the target when migrate_to has succeeded.
ExitCode Services::migrate(const Run& run, Instance& instance) {
  const std::string& primitive = run.operation.resource;
  Services& target = audit_.host(parameter_of(run.operation, "CRM_meta_migrate_target"));
  if (!instance.healthy || !target.powered() || target.boots() != run.target_boots ||
      !audit_.can_talk(*this, target) || target.is_busy(primitive)) {
    return ExitCode::kGenericError;
  }
  target.at(primitive) = instance;
  end_service(instance);
  audit_.check_limits(target, run.operation);
  return ExitCode::kOk;
}

void Services::publish_score(const std::string& primitive) {
  if (!set_score_ || !audit_.is_promotable(primitive)) return;
  const Instance& instance = at(primitive);
  set_score_(primitive, instance.active ? std::optional(instance.score) : std::nullopt);
}

}  // namespace systole::simulation
