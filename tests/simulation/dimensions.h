#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>

namespace systole::simulation {

/// A feature that a seed may add to its basic cluster, with the faults that belong to it.
/// Dimensions are drawn from World::extra(), so a run without any is the run of Options::basic.
enum class Dimension : std::uint8_t {
  kResourceChanges,  ///< resources are added, deleted, renamed and regrouped
  kNodeChanges,      ///< nodes are added, removed and renumbered
  kAntiColocation,
  kSets,
  kUtilization,
  kTickets,
  kMaintenance,
  kUnfencing,
  kGuests,
  kOneWay,      ///< the network loses packets in one direction
  kMigrations,  ///< more primitives migrate live
};
using Dimensions = std::set<Dimension>;

/// In the order of the enumerators.
inline constexpr std::array<std::string_view, 11> kDimensionNames = {
    "resource-changes", "node-changes", "anti-colocation", "sets",    "utilization", "tickets",
    "maintenance",      "unfencing",    "guests",          "one-way", "migrations"};
static_assert(static_cast<std::size_t>(Dimension::kMigrations) + 1 == kDimensionNames.size());

}  // namespace systole::simulation
