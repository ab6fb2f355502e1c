#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "lib/xml/element.h"

namespace systole::observer {

/// A unit of systemd that the configuration has.
struct ListedUnit {
  enum class Kind : std::uint8_t {
    kManaged,
    /// The cluster does not manage it on this node now. It keeps its start condition, but gets
    /// none: at the next boot, nobody would start it.
    kUnmanaged,
    kCloned,  ///< it may run on several nodes, and so has no start condition
    kMount,   ///< the mount unit of a file system that an agent mounts on one node
  };

  Kind kind = Kind::kManaged;
  std::string unit{};
  std::string resource{};  ///< empty for kMount
  std::string group{};     ///< empty outside of a group

  bool can_have_condition() const { return kind == Kind::kManaged || kind == Kind::kUnmanaged; }
  bool operator==(const ListedUnit&) const = default;
};
using UnitList = std::vector<ListedUnit>;

/// The units below an element of a CIB, none of them as kUnmanaged. It leaves out those of bundles,
/// and the names that systemd would refuse.
UnitList list_units(xml::Element element);

/// The file in the daemons' folder in /run through which the controller gives its list to the
/// observer, which is root. It exists only if the controller has had quorum.
inline constexpr std::string_view kUnitListFile = "systole-units-1";

/// One line for each unit.
std::string unit_list_text(const UnitList& units);
/// Skips the lines that it cannot read.
UnitList parse_unit_list(std::string_view text);

/// Whether a node needs this unit to run the cluster, or to be reached by its commands.
bool is_needed_by_cluster(std::string_view unit);

}  // namespace systole::observer
