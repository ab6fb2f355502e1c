#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/simulation/device_rack.h"
#include "tests/simulation/options.h"
#include "tests/simulation/random.h"

namespace systole::simulation {

/// The cluster that a seed stands for. The checks read this, and never the planner's view of it.
/// Every blueprint can be satisfied: constraints point from later resources to earlier ones, and a
/// resource depends on one colocation at most. Its capacity suffices only after healing.
struct Blueprint {
  enum class Kind : std::uint8_t { kPrimitive, kGroup, kClone, kPromotable };
  /// What the edits of Dimension::kResourceChanges do to a resource.
  enum class Change : std::uint8_t {
    kNone,
    kAddedAndDeleted,  ///< with its constraints
    kRenamed,          ///< one of its primitives gets another id, and stays the same service
    kRegrouped,        ///< it is put at the end of a group, and taken out
  };
  struct Resource {
    std::string id;
    Kind kind = Kind::kPrimitive;
    std::vector<std::string> primitives{};  ///< more than one only in a group or its clone
    int copies = 1;                         ///< clone-max
    bool notify = false;
    bool interleave = false;
    bool migrates = false;
    int load = 0;  ///< the utilization of each primitive
    bool needs_ticket = false;
    bool runs_guest = false;  ///< it is the virtual machine of kGuest
    Change change = Change::kNone;
    bool initial = true;    ///< false: only an edit adds it
    std::string renamed{};  ///< the primitive, with Change::kRenamed
    // See blueprint_services.h.
    bool stateless = false;
    bool has_address = false;  ///< as the first member of its group
    bool has_check = false;    ///< as the last member, for the one before it
    std::string wishes{};      ///< constraints that are not mandatory, as XML

    bool is_clone() const { return kind == Kind::kClone || kind == Kind::kPromotable; }
    bool is_address(std::string_view primitive) const {
      return has_address && primitive == primitives.front();
    }
    bool is_check(std::string_view primitive) const {
      return has_check && primitive == primitives.back();
    }
    bool has_group() const { return kind == Kind::kGroup || primitives.size() > 1; }
    std::string_view element() const;
    /// Whether an edit may name it without knowing which other edits are in effect.
    bool keeps_its_id() const {
      return change == Change::kNone || (change == Change::kRenamed && kind == Kind::kGroup);
    }
  };
  enum class Tie : std::uint8_t { kAfter, kAfterPromotion, kWith, kWithPromoted, kApart };
  /// How a constraint is written. The constraints of one element with sets share its id.
  enum class Form : std::uint8_t {
    kPlain,
    kSequence,   ///< one set
    kManyFirst,  ///< a set of primaries without an order, then the dependent
    kManyThen,   ///< the primary, then a set of dependents without an order
    kGroup,      ///< it has no element, and holds while the dependent is a member of the primary
  };
  /// A mandatory constraint between two resources, which are named by their indexes.
  struct Constraint {
    std::string id;
    Tie tie = Tie::kAfter;
    std::size_t dependent = 0;
    std::size_t primary = 0;
    bool initial = true;  ///< false: only an edit adds it
    Form form = Form::kPlain;

    bool involves(std::size_t resource) const {
      return dependent == resource || primary == resource;
    }
    std::string_view element() const { return is_order() ? "rsc_order" : "rsc_colocation"; }
    bool is_order() const { return tie == Tie::kAfter || tie == Tie::kAfterPromotion; }
  };
  enum class Devices : std::uint8_t {
    kNone,
    kShared,    ///< one device for all nodes
    kTopology,  ///< the shared device first, then both power supplies
  };
  /// What happens to the node list, once. An added or renumbered node gets the number `nodes + 1`.
  enum class NodeChange : std::uint8_t { kNone, kAdd, kRemove, kRenumber };

  std::uint32_t nodes = 3;  ///< at the start
  std::uint32_t remotes = 0;
  QuorumMode quorum = QuorumMode::kMajority;
  bool migrates_often = false;  ///< it gets Dimension::kMigrations, unless it is basic
  Devices devices = Devices::kShared;
  DeviceRack rack;  ///< instead of `devices`
  bool watchdogs = false;
  bool retries = false;      ///< see Options
  bool takes_turns = false;  ///< two-node-fencing-delay is set
  std::vector<Resource> resources;
  std::vector<Constraint> constraints;
  Dimensions dimensions;
  // As in Options.
  bool hostile = false;
  bool witness = false;
  bool only_warns = false;
  NodeChange node_change = NodeChange::kNone;
  int capacity = 0;         ///< of each node, until the healing
  std::string placement;    ///< placement-strategy
  std::string ticket_loss;  ///< loss-policy
  /// The content of the configuration element.
  std::string configuration;

  bool has(Dimension dimension) const { return dimensions.contains(dimension); }
  /// The nodes, with the one that is added later, and the remote nodes.
  std::vector<std::string> fenced_hosts() const;
  /// The remote nodes, then the guest.
  std::vector<std::string> remote_names() const;
  /// Null for a fence device or a connection.
  const Resource* owner_of(std::string_view primitive) const;
  /// Whether a chain of constraints, initial or not, leads from one resource to the other.
  bool related(std::size_t a, std::size_t b) const;
  /// Whether an edit may add or delete the constraint by itself.
  bool is_editable(const Constraint& constraint) const;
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

/// The device for all nodes. With Dimension::kUnfencing, it also gives them access to the disks
/// that its parameter `devices` names.
inline constexpr std::string_view kSharedDevice = "fence";
inline constexpr std::string_view kGuest = "guest1";
inline constexpr std::string_view kTicket = "ticket";
inline constexpr std::string_view kRenamedSuffix = "-new";

/// The dimensions are drawn from `extra`, and everything else from `random`.
Blueprint draw_blueprint(const Options& options, Random& random, Random& extra);

/// The primitive of the blueprint that an id stands for. They differ after a renaming.
std::string service_of(std::string_view id);

}  // namespace systole::simulation
