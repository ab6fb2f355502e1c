#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "tests/simulation/random.h"

namespace systole::simulation {

/// The fence devices of Options::devices. Each level is one piece of hardware, with one resource
/// for each of the two nodes.
struct RackDevice {
  std::string id;
  std::string target;
  int level = 0;
  bool is_kdump = false;  ///< it fails after `answer_time`, because no node has crashed
  bool has_one_session = false;
  std::chrono::seconds answer_time{};
  std::chrono::seconds power_off_time{};
};

using DeviceRack = std::vector<RackDevice>;

DeviceRack draw_rack(Random& random);

/// The content of the sections of the configuration. The profiles state the true limits.
std::string rack_resources_xml(const DeviceRack& rack);
std::string rack_constraints_xml(const DeviceRack& rack);
std::string rack_levels_xml(const DeviceRack& rack);

}  // namespace systole::simulation
