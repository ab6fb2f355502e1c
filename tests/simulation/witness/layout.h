#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tests/simulation/random.h"

namespace systole::simulation {

/// The cluster that a seed of the witness trial stands for.
struct Layout {
  /// Each is a group of NAME-mount, NAME-ip and NAME-program on the mirror NAME-drbd. Those after
  /// the first `mirrors` have no mirror and no mount.
  std::vector<std::string> services;
  std::size_t mirrors = 1;
  bool has_device = false;
  bool is_covered = true;     ///< the witness fences without the power device
  std::string configuration;  ///< the whole element
};

Layout draw_layout(Random& random);

}  // namespace systole::simulation
