#pragma once

#include <cstdint>

#include "tests/simulation/administrator.h"
#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Adds, removes or renumbers one node in the steps of the manual, while the faults go on. All
/// nodes get the new corosync.conf at once.
class NodeChanges {
 public:
  NodeChanges(Installation& installation, Administrator& administrator)
      : at_(installation), world_(installation.world), administrator_(administrator) {}

  /// Begins the blueprint's change, unless that has been done.
  void begin();
  /// Gives up if the node has not stopped yet. The later steps go on.
  void end();
  bool is_under_way() const { return step_ == Step::kStopping || step_ == Step::kSwitchedOff; }

 private:
  enum class Step : std::uint8_t { kNotBegun, kStopping, kSwitchedOff, kDone };

  void add();
  void stop();
  bool is_known_as_stopped();
  void change_node_list();
  void reload();
  void forget(NodeNumber number);

  Installation& at_;
  World& world_;
  Administrator& administrator_;
  Step step_ = Step::kNotBegun;
  Machine* node_ = nullptr;
};

}  // namespace systole::simulation
