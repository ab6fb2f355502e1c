#pragma once

#include <string>
#include <vector>

#include "lib/import/keepalived/vrrp.h"

namespace systole::importer {

/// A tracker that counts, and the clone that watches it.
struct WatchedTracker {
  const Tracker* tracker = nullptr;
  std::string attribute{};
  std::string clone{};
};

/// A unit as one node has it.
struct NodeUnit {
  std::string node{};
  const VrrpUnit* unit = nullptr;
  std::vector<WatchedTracker> trackers{};
};

/// Adds the resources ocf:systole:hooks that run the scripts of `versions`: a first and a last
/// member of `group`, and a clone. It adds only the last member if all scripts are for MASTER.
void add_notifications(Conversion& conversion, const std::vector<NodeUnit>& versions, Group& group);

}  // namespace systole::importer
