#pragma once

#include <functional>
#include <optional>

#include "fencing/witness/core/guard.h"
#include "lib/cib/witness_scope.h"
#include "lib/witness/board.h"
#include "tests/simulation/witness/etcd.h"

namespace systole::simulation {

/// The real core of the guard, driven as agents/guard/guard_daemon.cc drives it.
class GuardDaemon {
 public:
  struct Kernel {
    std::function<void(witness::Observation&)> observe;  ///< the addresses, units and mirrors
    std::function<bool()> renew_addresses;               ///< returns whether one had expired
  };

  GuardDaemon(Room& room, std::size_t side, EtcdModel& etcd, Kernel kernel);

  Process& process() { return process_; }
  const witness::Board& board() const { return board_; }
  void start();
  void kill();
  void lose_power();
  void set_corosync(bool runs);
  Task take_snapshot() {
    return [this, saved = on_disk_] { on_disk_ = saved; };
  }
  /// `root` is null while no controller serves.
  void read_cib(xml::Element root, const cib::WitnessScope& scope);
  bool ask(model::GuardRequest request, const std::string& mirror_name = "");

 private:
  void tick();
  bool step(const witness::Event& event);
  void publish(const witness::Decision& decision, bool is_tick);
  void send_last();
  void receive(const cluster::Member& sender, const std::string& text);
  void call(const witness::RecordCall& request);
  void save();

  Room& room_;
  World& world_;
  Room::Place& place_;
  Machine& machine_;
  std::size_t side_;
  EtcdModel& etcd_;
  Kernel kernel_;
  Process process_;
  GroupLink link_;
  bool has_corosync_ = true;
  witness::Promises on_disk_;
  // These two outlast the process, as the board and its notes do.
  witness::Board board_;
  std::unique_ptr<witness::Guard> guard_;

  witness::Observation seen_;
  base::Milliseconds tick_interval_ = witness::kLongestGuardTick;
  std::string last_message_;
  bool is_saving_ = false;
};

}  // namespace systole::simulation
