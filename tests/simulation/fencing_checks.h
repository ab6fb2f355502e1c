#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "crmd/core/wire/effect.h"
#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Checks that a DC has a reason for each fencing of a cluster node.
class FencingChecks {
 public:
  explicit FencingChecks(Installation& installation)
      : at_(installation), world_(installation.world) {}

  void manager_stopped(Machine& machine);
  void node_added();
  void check(Machine& from, const crmd::effect::Fence& order);

 private:
  bool is_healthy(Machine& from, Machine& target) const;
  bool is_pending(const Machine& from, Machine& target) const;
  bool has_stopped_cleanly(const Machine& from, const Machine& target) const;

  Installation& at_;
  World& world_;
  /// For each node: the controller processes that saw its last clean stop.
  std::map<std::string, std::set<std::uint64_t>> witnesses_;
  /// The controller processes that knew all nodes when another one was added.
  std::set<std::uint64_t> addition_witnesses_;
  Microseconds added_at_{};
};

}  // namespace systole::simulation
