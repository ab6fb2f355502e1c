#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/editing.h"

/// The mirrors in a `<configuration>`.
namespace systole::crmd::mirrors {

struct ConfiguredMirror {
  std::string name;
  xml::Element primitive;  ///< its parent is the promotable clone
  /// False for LINBIT's agent, which release 0.4 used.
  bool is_native = true;
  std::vector<std::string> nodes{};  ///< empty unless it is native

  std::string clone() const { return std::string(primitive.parent().id()); }
};

/// Also the DRBD resources that were made by hand.
std::vector<ConfiguredMirror> find_mirrors(xml::Element configuration);
/// Errors: kNotFound.
base::Result<ConfiguredMirror> find_mirror(xml::Element configuration, const std::string& name);

/// The nodes to which `service add` has restricted the mirror of a service; empty if it has none.
std::vector<std::string> nodes_of_mirror(xml::Element configuration, std::string_view service);

ocf::AgentName native_agent();
change::Parameters native_parameters(const std::string& name, std::vector<std::string> nodes);

/// Gives the start of the mirror's mount in `group` the time to check a damaged file system. A
/// timeout that the user has changed stays.
void allow_time_for_check(xml::Element group);

/// Gives a mirror of release 0.4 the native agent, and removes the clone of mirror-state and DRBD's
/// bans. Its ids, operations and other constraints stay.
base::Result<void> convert_configuration(xml::Element configuration, const std::string& name,
                                         const std::vector<std::string>& nodes);

}  // namespace systole::crmd::mirrors
