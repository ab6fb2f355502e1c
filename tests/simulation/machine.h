#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lib/cib/document.h"
#include "tests/simulation/blueprint.h"
#include "tests/simulation/controller_daemon.h"
#include "tests/simulation/fencer_daemon.h"
#include "tests/simulation/host.h"
#include "tests/simulation/network.h"
#include "tests/simulation/surroundings.h"

namespace systole::simulation {

class Recorders;

/// What all machines of one cluster share.
struct Site {
  World& world;
  const Blueprint& blueprint;
  Network& network;
  Audit& audit;
  Recorders& recorders;
  Surroundings& surroundings;
  std::vector<cluster::ConfiguredNode> nodes;  ///< the node list of corosync.conf
};

enum class Daemon : std::uint8_t { kController, kExecutor, kFencer };

/// One node of the cluster. It does what the supervisor, the init system and sbd do.
class Machine : public Host {
 public:
  Machine(const Site& site, NodeNumber number);

  const Site& site() const { return site_; }
  NodeNumber number() const { return number_; }
  /// The machine must be off.
  void renumber(NodeNumber number);
  /// Corosync has reloaded Site::nodes.
  void nodes_changed();
  std::string incarnation() { return base::cat(name(), "-boot-", services().boots()); }
  /// Zero: it has none.
  std::chrono::seconds watchdog() const { return site_.blueprint.watchdogs ? kWatchdogTime : 0s; }

  ControllerDaemon& daemon() { return controller_; }
  const ControllerDaemon& daemon() const { return controller_; }
  FencerDaemon& fencer() { return fencer_; }
  Process& process_of(Daemon daemon);
  bool has_controller() const { return controller_.process().alive(); }
  const crmd::Controller& controller() const { return controller_.controller(); }
  /// When the cluster manager was first started in this boot; absent if it was not.
  std::optional<Microseconds> first_start() const { return first_start_; }
  /// No controller of this boot has ended.
  bool runs_first_controller() const { return controller_.process().id() == first_controller_; }
  /// When the cluster manager stopped in good order; absent if it or the machine has started since.
  std::optional<Microseconds> stopped_at() const { return stopped_at_; }
  /// Its three daemons run and have joined their groups.
  bool is_working();

  /// The daemon dies, and the supervisor restarts it.
  void kill(Daemon daemon);
  void controller_exits(const crmd::effect::Exit& exit);
  /// A daemon demands the reset of its node.
  void reset_soon();
  void quorum_changed();
  /// Corosync dies, and the cluster manager with it. The services go on.
  void kill_corosync();
  void restart_corosync();

  /// Call it before the first boot.
  void equip(Equipment& equipment);
  /// Null without a witness.
  Equipment* equipment() const { return equipment_; }

 private:
  void on_boot() override;
  void on_power_loss() override;
  void start_manager();
  void start(Daemon daemon);
  /// Runs `what` later, unless the manager has been stopped or the machine reset by then.
  void supervise(Microseconds delay, Task what);

  const Site& site_;
  NodeNumber number_;
  ControllerDaemon controller_;
  FencerDaemon fencer_;
  Equipment* equipment_ = nullptr;
  std::uint64_t supervisor_ = 0;  ///< counts its ends
  std::optional<Microseconds> first_start_;
  std::optional<Microseconds> stopped_at_;
  std::uint64_t first_controller_ = 0;
  bool quorate_ = false;
  Microseconds quorum_changed_at_{};
  std::uint64_t quorum_changes_ = 0;
};

}  // namespace systole::simulation
