#include "tests/simulation/executor_daemon.h"

#include <iterator>
#include <utility>

namespace systole::simulation {

using crmd::event::ExecutorConnected;
using crmd::event::OperationFinished;

OperationFinished cancellation_of(const crmd::effect::CancelOperation& order) {
  OperationFinished finished;
  crmd::Operation& operation = finished.result.operation;
  operation.transition_key = order.transition_key;
  operation.key = order.key;
  operation.resource = order.resource;
  operation.task = order.task;
  operation.interval = order.interval;
  finished.result.status = crmd::OpStatus::kCancelled;
  return finished;
}

void ExecutorDaemon::start() {
  process_.begin();
  state_ = {};
  timer_.reset();
  std::vector<executor::Record> records;
  if (counters_) records.emplace_back(*counters_);
  for (const auto& [key, record] : journal_) records.push_back(record);
  const std::vector<executor::RunId> runs = executor::restore(state_, records, now());
  // As the real shell does, so that an operation that has ended does not come back.
  std::erase_if(journal_, [&](const auto& entry) {
    const auto* operation = std::get_if<executor::OperationRecord>(&entry.second);
    return operation != nullptr && !state_.actions.contains(operation->call);
  });
  std::erase_if(keepers_, [&](const auto& entry) {
    return entry.second.result && !state_.runs.contains(entry.first);
  });
  for (const executor::RunId run : runs) process_.later(100us, [this, run] { collect(run); });
  feed(executor::Tick{});
}

void ExecutorDaemon::kill() {
  process_.end();
  sink_ = nullptr;
}

void ExecutorDaemon::end() {
  if (process_.alive() && state_.runs.empty()) {
    journal_.clear();
    counters_ = executor::last_numbers(state_);
  }
  kill();
}

void ExecutorDaemon::lose_power() {
  kill();
  journal_.clear();
  counters_.reset();
  keepers_.clear();
}

ExecutorConnected ExecutorDaemon::connect(Sink sink, bool confirms) {
  ExecutorConnected connected;
  const std::uint64_t id = process_.id();
  client_ = executor::ClientId(++serial_);
  sink_ = [&connected](const OperationFinished& held) { connected.held.push_back(held); };
  feed(executor::ClientRegistered{.client = client_, .confirms = confirms});
  connected.running = operations();
  if (id == process_.id()) sink_ = std::move(sink);
  return connected;
}

void ExecutorDaemon::disconnect() {
  if (std::exchange(sink_, nullptr)) feed(executor::ClientGone{client_});
}

std::vector<ExecutorConnected::Running> ExecutorDaemon::operations() const {
  std::vector<ExecutorConnected::Running> out;
  for (const auto& [call, action] : state_.actions) {
    const executor::Operation& operation = action.operation;
    if (action.cancelled) continue;
    out.push_back({operation.user_data, operation.resource, operation.action, operation.interval});
  }
  return out;
}

std::vector<std::string> ExecutorDaemon::resources() const {
  std::vector<std::string> out;
  out.reserve(state_.resources.size());
  for (const auto& [id, resource] : state_.resources) out.push_back(id);
  return out;
}

executor::CallId ExecutorDaemon::take_call() {
  executor::Effects effects;
  const executor::CallId call = executor::take_call(state_, effects);
  carry_out(effects);
  return call;
}

void ExecutorDaemon::execute(const crmd::Operation& operation) {
  const executor::Agent agent{operation.standard, operation.provider, operation.type};
  agents_[operation.resource] = agent;
  const auto known = state_.resources.find(operation.resource);
  if (known == state_.resources.end() || known->second.removed) {
    feed(executor::RegisterResource{
        .client = client_, .call = take_call(), .resource = {operation.resource, agent}});
  }
  executor::Execute request{.client = client_,
                            .call = take_call(),
                            .operation = {.resource = operation.resource,
                                          .action = operation.task,
                                          .interval = operation.interval,
                                          .timeout = operation.timeout,
                                          .start_delay = operation.start_delay,
                                          .user_data = operation.transition_key,
                                          .only_changes = crmd::is_recurring(operation)}};
  request.operation.parameters.reserve(operation.parameters.size());
  for (const auto& [name, value] : operation.parameters) {
    request.operation.parameters.push_back({name, value});
  }
  feed(std::move(request));
}

void ExecutorDaemon::cancel(const crmd::effect::CancelOperation& order) {
  feed(executor::Cancel{.client = client_,
                        .call = take_call(),
                        .resource = order.resource,
                        .action = order.task,
                        .interval = order.interval});
  if (sink_) sink_(cancellation_of(order));
}

void ExecutorDaemon::forget(const std::string& resource) {
  feed(executor::UnregisterResource{.client = client_, .call = take_call(), .resource = resource});
}

void ExecutorDaemon::release(std::uint64_t receipt) {
  if (receipt != 0) feed(executor::Confirm{client_, {executor::ResultId(receipt)}});
}

void ExecutorDaemon::feed(const executor::Event& event) {
  if (!process_.alive()) return;
  carry_out(executor::step(state_, event, now()));
  if (process_.alive()) arm_timer();
}

void ExecutorDaemon::carry_out(const executor::Effects& effects) {
  const std::uint64_t id = process_.id();
  for (const executor::Effect& effect : effects) {
    if (id != 0 && process_.may_continue(id)) carry_out(effect);
  }
}

void ExecutorDaemon::carry_out(const executor::Effect& effect) {
  if (const auto* persist = std::get_if<executor::Persist>(&effect)) {
    const executor::Record& record = persist->record;
    if (const auto* resource = std::get_if<executor::ResourceRecord>(&record)) {
      journal_[resource->resource.id] = record;
    } else if (const auto* operation = std::get_if<executor::OperationRecord>(&record)) {
      journal_[operation->call] = record;
    } else if (const auto* result = std::get_if<executor::ResultRecord>(&record)) {
      journal_[result->result.id] = record;
    } else {
      counters_ = std::get<executor::CounterRecord>(record);
    }
  } else if (const auto* forget = std::get_if<executor::Forget>(&effect)) {
    journal_.erase(forget->key);
  } else if (const auto* deliver = std::get_if<executor::Deliver>(&effect)) {
    if (sink_) sink_(translate(deliver->result));
  } else if (const auto* start = std::get_if<executor::StartAgent>(&effect)) {
    start_agent(*start);
  } else if (const auto* stop = std::get_if<executor::StopAgent>(&effect)) {
    stop_agent(*stop);
  }
}

/// A timer that fires too early does no harm, so only an earlier deadline needs a new one.
void ExecutorDaemon::arm_timer() {
  const std::optional<base::Milliseconds> deadline = executor::next_deadline(state_);
  if (!deadline || (timer_ && *timer_ <= *deadline)) return;
  timer_ = deadline;
  process_.later(*deadline - clock_.steady(), [this, deadline] {
    if (timer_ != deadline) return;
    timer_.reset();
    feed(executor::Tick{});
  });
}

void ExecutorDaemon::start_agent(const executor::StartAgent& order) {
  if (equipment_ != nullptr) return start_equipment_agent(order);
  Keeper& keeper = keepers_[order.run];
  keeper = {.run = services_.begin(order.operation), .serial = ++serial_, .result = {}};
  world_.after(keeper.run.duration, [this, run = order.run, serial = serial_] {
    const auto found = keepers_.find(run);
    if (found == keepers_.end() || found->second.serial != serial || found->second.result) return;
    found->second.result = services_.finish(found->second.run);
    process_.run([this, run] { collect(run); });
  });
}

void ExecutorDaemon::start_equipment_agent(const executor::StartAgent& order) {
  keepers_[order.run] = {.run = {}, .serial = ++serial_, .result = {}};
  const auto runs = [this, run = order.run, serial = serial_] {
    const auto found = keepers_.find(run);
    return found != keepers_.end() && found->second.serial == serial && !found->second.result;
  };
  const auto done = [this, run = order.run](executor::AgentResult result) {
    keepers_.at(run).result = std::move(result);
    process_.run([this, run] { collect(run); });
  };
  equipment_->run_agent({order, runs, done});
}

void ExecutorDaemon::stop_agent(const executor::StopAgent& order) {
  const auto found = keepers_.find(order.run);
  if (found == keepers_.end() || found->second.result) return;
  services_.abort(found->second.run);
  found->second.result = {.code = model::ExitCode::kGenericError,
                          .status = model::ExecutionStatus::kCancelled};
  process_.later(500us, [this, run = order.run] { collect(run); });
}

void ExecutorDaemon::kill_a_keeper() {
  if (keepers_.empty()) return;
  const auto victim =
      std::next(keepers_.begin(), static_cast<long>(world_.random().next() % keepers_.size()));
  if (victim->second.result) return;
  const executor::RunId run = victim->first;
  const executor::Operation& operation = victim->second.run.operation;
  world_.trace(services_.host(), ": the keeper of ", operation.action, " of ", operation.resource,
               " is killed");
  world_.count(Fault::kKeeperKilled);
  services_.abort(victim->second.run);
  keepers_.erase(victim);
  feed(executor::RunLost{run});
}

/// Tells the core how a run has ended, if it has.
void ExecutorDaemon::collect(executor::RunId run) {
  const auto found = keepers_.find(run);
  if (found == keepers_.end()) {
    feed(executor::RunLost{run});
  } else if (found->second.result) {
    feed(executor::RunEnded{run, *found->second.result});
    if (process_.alive()) keepers_.erase(run);
  }
}

OperationFinished ExecutorDaemon::translate(const executor::OperationResult& result) const {
  const executor::Operation& executed = result.operation;
  const executor::Agent& agent = agents_.at(executed.resource);
  OperationFinished finished;
  finished.receipt = result.id.value();
  crmd::Operation& operation = finished.result.operation;
  operation.transition_key = executed.user_data;
  operation.key =
      executed.action != "notify"
          ? crmd::operation_key(executed.resource, executed.action, executed.interval)
          : base::cat(executed.resource, "_", parameter_of(executed, "CRM_meta_notify_type"),
                      "_notify_", parameter_of(executed, "CRM_meta_notify_operation"), "_0");
  operation.resource = executed.resource;
  operation.standard = agent.standard;
  operation.provider = agent.provider;
  operation.type = agent.type;
  operation.task = executed.action;
  operation.interval = executed.interval;
  operation.timeout = executed.timeout;
  operation.node = parameter_of(executed, "CRM_meta_on_node");
  operation.node_id = parameter_of(executed, "CRM_meta_on_node_uuid");
  operation.parameters.reserve(executed.parameters.size());
  for (const auto& [name, value] : executed.parameters)
    operation.parameters.emplace_back(name, value);
  finished.result.call_id = result.call.value();
  finished.result.rc = static_cast<int>(result.result.code);
  finished.result.status = static_cast<crmd::OpStatus>(result.result.status);
  finished.result.reason = result.result.exit_reason;
  finished.result.exec_time = result.result.run_time;
  finished.result.last_run = result.last_run.count();
  finished.result.last_rc_change = result.last_change.count();
  // A change of the parameter `p` needs a restart; any other can be reloaded.
  if (agent.standard == "ocf") {
    finished.result.traits = {.reloads = true, .restart = {"p"}, .secrets = {}};
  }
  return finished;
}

}  // namespace systole::simulation
