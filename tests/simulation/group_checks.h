#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Checks that the controllers of one group agree: on the replica, on the DC and on the members.
class GroupChecks {
 public:
  explicit GroupChecks(Installation& installation)
      : at_(installation), world_(installation.world) {}

  /// To be called after each event.
  void check();
  /// All controllers must be running.
  void check_healed();

 private:
  using Members = std::vector<const Machine*>;
  /// The DC of the last group with quorum that got a generation.
  struct Reign {
    std::uint64_t group = 0;
    std::uint64_t process = 0;
    std::uint64_t generation = 0;
  };

  void check_coordinator(std::uint64_t group, const Members& members);
  void check_replicas(const Members& members, bool bytes);
  void check_node_entries(xml::Element cib);
  void check_shown(const Machine& member);

  Installation& at_;
  World& world_;
  std::optional<Reign> reign_;
  /// For each first member: the group whose replicas were last compared byte by byte.
  std::map<NodeNumber, std::uint64_t> compared_;
};

}  // namespace systole::simulation
