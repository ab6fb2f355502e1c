#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Replaces the saboteur with Options::constant_fault. One primitive cannot start, or dies soon
/// after each start, on its node or on all nodes. That lasts for 20 minutes, or for three hours,
/// while some clocks are wrong.
///
/// The promises: after the first recovery, no healthy resource stops or is demoted. The attempts
/// keep their pauses, and a service that is tied to no other is tried on each node.
class ConstantFault {
 public:
  explicit ConstantFault(Installation& installation)
      : at_(installation), world_(installation.world) {}

  /// The cluster must be at rest. The fault is repaired at the end.
  void run();

 private:
  void draw();
  void find_affected();
  void kill_instances();
  bool has_stopped_healthy(Microseconds since);
  std::map<std::string, int> count_starts() const;
  void check_attempts(const std::map<std::string, int>& before, Microseconds length);

  Installation& at_;
  World& world_;
  std::size_t resource_ = 0;
  std::string primitive_;
  std::vector<Host*> hosts_;  ///< that have the fault
  bool crashes_ = false;      ///< otherwise its start fails
  Microseconds lifetime_{};
  /// The primitives that go down with the broken one, or that serve nobody without it.
  std::set<std::string> members_;
  std::set<std::string> dependents_;
  std::set<std::string> companions_;  ///< they may run only where the broken one does
};

}  // namespace systole::simulation
