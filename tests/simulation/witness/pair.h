#pragma once

#include <deque>

#include "tests/simulation/witness/troubles.h"

namespace systole::simulation {

/// The two nodes, the witness and the mirrors of one trial, as an administrator sees them.
class WitnessPair {
 public:
  explicit WitnessPair(Installation& installation);

  /// Boots the machines and configures the cluster.
  void set_up();
  /// Commits `layout` on a node that works, and lets the change reach the disks.
  void configure();
  /// The side on which a service serves, if any.
  std::optional<std::size_t> server_of(std::size_t service);
  /// Leaves out a service that the administrator has stopped.
  bool all_serve();
  /// Waits until either node could take over, and replaces a wiped witness. The run fails if that
  /// does not happen.
  bool settle();

  Installation& at;
  World& world;
  Layout layout;
  Room room;
  EtcdModel etcd;
  std::deque<DrbdModel> mirrors;
  std::deque<WitnessNode> nodes;
  Troubles troubles;

 private:
  void tick();
  void check();
  std::string_view unsettled();

  std::uint64_t changes_ = 0;
};

}  // namespace systole::simulation
