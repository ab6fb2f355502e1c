#pragma once

#include <memory>
#include <vector>

#include "tests/simulation/audit.h"
#include "tests/simulation/machine.h"
#include "tests/simulation/recorders.h"
#include "tests/simulation/remote_machine.h"

namespace systole::simulation {

/// The machines of one run, their network and their audit.
struct Installation {
  Installation(const Options& options, Surroundings& surroundings);

  Machine& machine(NodeNumber number);
  Machine& any_machine() { return *world.one_of(machines); }
  /// Also finds the machine that is not in the node list.
  Host& host(std::string_view name);
  /// Lists `machines` and `remotes` in `hosts`, and `machines` in the node list.
  void list_hosts();

  /// Handles events for so long, or until a promise is broken.
  void run_for(Microseconds time);
  /// Returns whether `done` came true within `limit`. It is asked four times a second.
  bool run_until(const std::function<bool()>& done, Microseconds limit);

  World world;
  const Blueprint blueprint;
  Network network;
  Audit audit;
  Recorders recorders;
  Site site;
  std::vector<std::unique_ptr<RemoteMachine>> remotes;  ///< before those who connect to them
  std::vector<std::unique_ptr<Machine>> machines;  ///< those of the node list; node1 stays first
  std::unique_ptr<Machine> outsider;  ///< not yet or no longer in the node list; may be null
  std::vector<Host*> hosts;           ///< the machines, then the remote ones
  Task after_event;
  std::uint64_t events = 0;
};

}  // namespace systole::simulation
