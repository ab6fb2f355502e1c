#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "fencing/core/state.h"
#include "lib/xml/element.h"
#include "tests/simulation/group_link.h"
#include "tests/simulation/process.h"

namespace systole::simulation {

class Machine;

/// The real core of the fencer, with its codec and its reader of the configuration, driven as
/// fencing::FencerDaemon drives them.
class FencerDaemon {
 public:
  using Answer = std::function<void(const fencing::HistoryEntry&)>;

  explicit FencerDaemon(Machine& machine);

  Process& process() { return process_; }
  void start();
  void end(cluster::LeaveReason reason);
  /// It has joined the other fencers and takes requests.
  bool serves() const { return process_.alive() && serving_; }
  bool has_operations() const { return !state_.operations.empty(); }
  /// The nodes whose fencings are in flight, without unfencings.
  std::vector<std::string> fence_targets() const;

  /// Reads the configuration from the local controller, if that runs.
  void read_configuration();
  void nodes_changed();
  void set_service_network(bool works) { has_service_network_ = works; }
  /// `answer` may be empty. It is never called if this process ends first.
  void fence(const std::string& target, fencing::Action action, const fencing::FenceOrder& order,
             Answer answer);
  /// What the executor does for the monitor of a device.
  void monitor(const std::string& device);
  std::vector<fencing::DeviceFault> faults() const;

  /// What `stonith_admin --confirm` does.
  void confirm(const std::string& target);

 private:
  void feed(fencing::Event event);
  void carry_out(const fencing::Effect& effect);
  void configure(fencing::Configuration configuration);
  void on_view(const cluster::View& view);
  void on_message(const cluster::Member& sender, const std::string& bytes);
  void on_quorum(const cluster::Quorum& quorum);
  void arm(const fencing::ArmTimer& order);
  void run_agent(const fencing::RunAgent& order);

  Machine& machine_;
  World& world_;
  Process process_;
  GroupLink link_;
  fencing::State state_;
  bool serving_ = false;
  bool has_service_network_ = true;
  std::uint64_t serial_ = 0;  ///< numbers tokens and timers
  std::map<fencing::Token, Answer> answers_;
  std::map<fencing::TimerKey, std::uint64_t> timers_;
  std::set<fencing::RunId> agents_;  ///< those that run
};

}  // namespace systole::simulation
