#pragma once

#include <string>
#include <vector>

#include "lib/import/conversion.h"

namespace systole::importer {

/// What ha.cf says about the placement of the groups in haresources.
struct HeartbeatPolicy {
  /// A group returns to its preferred node.
  bool fails_back = true;
  /// The rules by which ipfail moves a group. They lack the id and the resource.
  std::vector<Location> ping_rules{};
};

/// Adds the nodes, the fence devices and the ping clones of ha.cf to the cluster.
HeartbeatPolicy read_ha_cf(Conversion& conversion, const Source& source);

/// The cluster's name for the node that `directive` calls `name`. Heartbeat ignores letter case.
/// It fails the conversion if ha.cf does not have the node.
std::string heartbeat_node(Conversion& conversion, const Directive& directive,
                           std::string_view name);

}  // namespace systole::importer
