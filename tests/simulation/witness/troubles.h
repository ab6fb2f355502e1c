#pragma once

#include <cstdint>
#include <deque>

#include "tests/simulation/witness/node.h"

namespace systole::simulation {

enum class Trouble : std::uint8_t {
  kHang,
  kPulledPlug,
  kPulledCable,
  kSplit,
  kPause,
  kReboot,
  kCleanStop,
  kDeadCorosync,
  kBrokenMirrorLink,
  kPowerFailure,  ///< of all three machines; one node returns early
  kKilledGuard,
  kKilledWatchers,
  kStalledVar,
  kFullVar,
  kReadOnlyVar,
  kFailedDisk,  ///< of a mirror; it returns with its old data
  kUnreachableWitness,
  kDeadWitness,
  kSlowWitness,
  kFullWitness,
  kWipedWitness,
  kSwitchRestart,  ///< the only one that may stop the services while it lasts
};

/// Causes the faults of the witness trial.
class Troubles {
 public:
  Troubles(Room& room, EtcdModel& etcd, std::deque<DrbdModel>& mirrors,
           std::deque<WitnessNode>& nodes)
      : room_(room), world_(room.world), etcd_(etcd), mirrors_(mirrors), nodes_(nodes) {}

  /// Both ends are included.
  Trouble draw(Trouble first, Trouble last);
  /// The fault ends after `time`, except that a wiped witness needs a new set-up.
  void cause(Trouble trouble, std::size_t side, Microseconds time);

 private:
  bool is_possible(Trouble trouble, std::size_t side) const;
  void unplug(std::size_t side, Microseconds time);
  void hang(std::size_t side, Microseconds time);
  void restart_switch(Microseconds time);

  Room& room_;
  World& world_;
  EtcdModel& etcd_;
  std::deque<DrbdModel>& mirrors_;
  std::deque<WitnessNode>& nodes_;
};

}  // namespace systole::simulation
