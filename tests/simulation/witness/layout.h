#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/simulation/random.h"

namespace systole::simulation {

/// The cluster that a seed of the witness trial stands for, as its administrator has set it.
struct Layout {
  /// Each is a group of NAME-mount, NAME-ip and NAME-program on the mirror NAME-drbd. Those after
  /// the first `mirrors` have no mirror and no mount.
  std::vector<std::string> services;
  std::vector<std::int64_t> preferred_nodes;  ///< for each service
  std::size_t mirrors = 1;
  bool has_device = false;
  bool is_covered = true;  ///< the witness fences without the power device

  bool is_in_maintenance = false;
  bool is_fencing_enabled = true;
  std::optional<std::size_t> drained_side;
  std::optional<std::size_t> stopped_service;
  bool is_stopped_service_removed = false;
};

Layout draw_layout(Random& random);

/// The whole element.
std::string configuration_of(const Layout& layout);

}  // namespace systole::simulation
