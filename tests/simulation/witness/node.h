#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "agents/executor/shell/hold.h"
#include "tests/simulation/equipment.h"
#include "tests/simulation/witness/layout.h"
#include "tests/simulation/witness/mirror_agent.h"

namespace systole::simulation {

/// One machine of the witness trial: its guard, its services and their agents, and its lone start.
class WitnessNode : public Equipment {
 public:
  WitnessNode(Room& room, std::size_t side, const Layout& layout, EtcdModel& etcd,
              std::deque<DrbdModel>& mirrors);

  const model::WitnessReport& report() const { return guard_.board().report; }
  bool has_address(std::size_t service) const;
  /// A client could reach the service here, and complete a write.
  bool serves(std::size_t service);
  MirrorAgent& copy(std::size_t service) { return copies_.at(service); }
  /// How often a running program has been stopped, also by a loss of power.
  std::uint64_t interruptions() const { return interruptions_; }

  // These faults need a machine that works.
  /// The clocks go on.
  void pause(Microseconds time);
  void kill_guard(Microseconds time);
  void kill_corosync(Microseconds time);
  void kill_watchers();
  void shut_down(Microseconds time);
  /// Stops the cluster manager and Corosync, but not the machine.
  void stop_cluster(Microseconds time);
  /// What `systole cluster unblock --confirm` does on a node with quorum.
  void unblock();

  /// The result returns the disks of the mirrors and of the guard to their present state. The
  /// machine must be off then.
  std::function<void()> take_snapshot();

 private:
  struct Service {
    bool is_mounted = false;
    bool claims_address = false;
    bool runs_program = false;
    Microseconds address_end{};
  };

  void on_boot() override;
  void on_power_loss() override;
  void on_reset_demanded() override { room_.note(side_, "resets"); }
  void on_cib_changed() override;
  void on_manager_stopped() override;
  fencing::GuardAnswered ask_guard(const fencing::AskGuard& question) override;
  void run_agent(const AgentRun& run) override;

  base::Milliseconds now() const { return machine_.clock().steady(); }
  void tick();
  void watch_guard();
  void read_cib();
  void observe(witness::Observation& seen);
  std::chrono::seconds address_lifetime() const;
  bool renew_addresses();
  witness::Board board_for_hold() const;
  void await_guard(model::GuardRequest request, Microseconds patience,
                   const std::function<void(bool)>& done);
  bool waits_alone() const;
  void start_alone(Microseconds delay);
  void fence_absent_peer();

  void continue_agent(const std::shared_ptr<const AgentRun>& run, Microseconds begin);
  std::optional<model::ExitCode> act(const executor::Operation& operation, Microseconds elapsed);
  std::optional<model::ExitCode> act_on_mount(std::size_t service, const std::string& action);
  model::ExitCode act_on_address(Service& service, const std::string& action);
  model::ExitCode act_on_program(Service& service, const std::string& action);

  Room& room_;
  World& world_;
  Machine& machine_;
  std::size_t side_;
  const Layout& layout_;
  Process system_;  ///< lives for one boot
  GuardDaemon guard_;
  executor::Hold hold_;
  std::deque<MirrorAgent> copies_;
  std::vector<Service> services_;
  std::string configuration_version_;  ///< of the next two
  cib::WitnessScope scope_;
  mirror::FencingFacts fencing_;
  bool is_read_due_ = false;
  std::string published_report_;
  int stuck_looks_ = 0;
  Microseconds off_time_{};  ///< after a clean stop
  bool stops_only_cluster_ = false;
  std::uint64_t interruptions_ = 0;
};

}  // namespace systole::simulation
