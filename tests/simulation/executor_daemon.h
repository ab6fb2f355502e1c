#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agents/executor/core/step.h"
#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "tests/simulation/equipment.h"
#include "tests/simulation/process.h"
#include "tests/simulation/services.h"

namespace systole::simulation {

/// The real core of the executor, with its journal and its keepers, which outlive the process but
/// not a boot. It speaks in the controller's terms, and translates as crmd::ExecutorAdapter does.
class ExecutorDaemon {
 public:
  using Sink = std::function<void(const crmd::event::OperationFinished&)>;

  ExecutorDaemon(World& world, const Clock& clock, Services& services)
      : world_(world), clock_(clock), services_(services), process_(world) {}

  Process& process() { return process_; }
  void equip(Equipment& equipment) { equipment_ = &equipment; }
  void start();
  void kill();
  /// The cluster manager stops in good order.
  void end();
  void lose_power();
  /// Kills the keeper of one agent that runs, with the agent. Does nothing if none runs.
  void kill_a_keeper();

  /// The one client connects. Later results go to `sink`; they are held until their release if the
  /// client `confirms`.
  crmd::event::ExecutorConnected connect(Sink sink, bool confirms);
  void disconnect();

  // Requests. They are lost while no process runs.
  void execute(const crmd::Operation& operation);
  void cancel(const crmd::effect::CancelOperation& order);
  void forget(const std::string& resource);
  void release(std::uint64_t receipt);
  void resource_changed(const std::string& resource) { feed(executor::ResourceChanged{resource}); }

  std::vector<crmd::event::ExecutorConnected::Running> operations() const;
  std::vector<std::string> resources() const;

 private:
  struct Keeper {
    Services::Run run;
    std::uint64_t serial = 0;
    std::optional<executor::AgentResult> result;
  };

  executor::Now now() const { return {clock_.steady(), clock_.wall_seconds()}; }
  executor::CallId take_call();
  void feed(const executor::Event& event);
  void carry_out(const executor::Effects& effects);
  void carry_out(const executor::Effect& effect);
  void arm_timer();
  void start_agent(const executor::StartAgent& order);
  void start_equipment_agent(const executor::StartAgent& order);
  void stop_agent(const executor::StopAgent& order);
  void collect(executor::RunId run);
  crmd::event::OperationFinished translate(const executor::OperationResult& result) const;

  World& world_;
  const Clock& clock_;
  Services& services_;
  Equipment* equipment_ = nullptr;
  Process process_;
  executor::State state_;
  std::map<executor::RecordKey, executor::Record> journal_;
  std::optional<executor::CounterRecord> counters_;  ///< part of the journal
  std::map<executor::RunId, Keeper> keepers_;
  std::map<std::string, executor::Agent> agents_;  ///< of all resources that were ever registered
  std::optional<base::Milliseconds> timer_;
  executor::ClientId client_;
  Sink sink_;
  std::uint64_t serial_ = 0;
};

/// The answer to a cancellation.
crmd::event::OperationFinished cancellation_of(const crmd::effect::CancelOperation& order);

}  // namespace systole::simulation
