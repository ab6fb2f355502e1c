#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/simulation/options.h"
#include "tests/simulation/random.h"

namespace systole::simulation {

/// The cluster that a seed stands for. The checks read this, and never the planner's view of it.
/// Every blueprint can be satisfied: constraints point from later resources to earlier ones, and a
/// resource depends on one colocation at most.
struct Blueprint {
  enum class Kind : std::uint8_t { kPrimitive, kGroup, kClone, kPromotable };
  struct Resource {
    std::string id;
    Kind kind = Kind::kPrimitive;
    std::vector<std::string> primitives{};  ///< more than one: a group, or a clone of a group
    int copies = 1;                         ///< clone-max
    bool notify = false;
    bool interleave = false;
    bool migrates = false;

    bool is_clone() const { return kind == Kind::kClone || kind == Kind::kPromotable; }
  };
  enum class Tie : std::uint8_t { kAfter, kAfterPromotion, kWith, kWithPromoted, kApart };
  /// A mandatory constraint between two resources, which are named by their indexes.
  struct Constraint {
    std::string id;
    Tie tie = Tie::kAfter;
    std::size_t dependent = 0;
    std::size_t primary = 0;
    bool initial = true;  ///< false: only an edit adds it

    bool is_order() const { return tie == Tie::kAfter || tie == Tie::kAfterPromotion; }
  };
  enum class Devices : std::uint8_t {
    kNone,
    kShared,    ///< one device for all nodes
    kTopology,  ///< the shared device first, then both power supplies
  };

  std::uint32_t nodes = 3;
  std::uint32_t remotes = 0;
  QuorumMode quorum = QuorumMode::kMajority;
  Protocol protocol = Protocol::kCurrent;
  Devices devices = Devices::kShared;
  bool watchdogs = false;
  std::vector<Resource> resources;  ///< the last one is a primitive without constraints
  std::vector<Constraint> constraints;
  /// The content of the configuration element.
  std::string configuration;

  /// Nodes, then remote nodes.
  std::vector<std::string> host_names() const;
  /// Null for a fence device or a connection.
  const Resource* owner_of(std::string_view primitive) const;
  /// Whether a chain of constraints, initial or not, leads from one resource to the other.
  bool related(std::size_t a, std::size_t b) const;
  std::string to_xml(const Constraint& constraint) const;
};

/// The time after which a watchdog resets a node without quorum.
inline constexpr std::chrono::seconds kWatchdogTime{5};
/// Of start, stop, promote, demote and migrations.
inline constexpr std::chrono::seconds kOperationTimeout{70};
inline constexpr std::chrono::seconds kMonitorInterval{10};
inline constexpr std::chrono::seconds kPromotedMonitorInterval{9};
/// The devices of the two power supplies of each machine.
inline constexpr std::string_view kFirstSupply = "supply-a";
inline constexpr std::string_view kSecondSupply = "supply-b";

Blueprint draw_blueprint(const Options& options, Random& random);

/// An nvpair element whose id is made of the id of its set and its name.
std::string nvpair(std::string_view set, std::string_view name, std::string_view value);

}  // namespace systole::simulation
