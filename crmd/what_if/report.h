#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/prediction/prediction.h"

/// What each failure would do to a cluster, as plain values.
namespace systole::crmd::what_if {

enum class FailureKind : std::uint8_t {
  kNode,
  kResource,     ///< it fails on its node, and cannot start there again
  kFenceDevice,  ///< a node fails, and one of the devices that guard it does not work
  kPartition,
  kQuorumDevice,
  kWitness,
  kNodePair,  ///< two nodes fail at the same time; the only kind that is not a single failure
};

using NodeNames = std::vector<std::string>;

struct Failure {
  FailureKind kind = FailureKind::kNode;
  NodeNames nodes = {};       ///< the nodes that fail; for kResource, the node of the resource
  std::string resource = {};  ///< the resource or fence device that fails
  std::vector<NodeNames> sides = {};  ///< of a partition
};

/// Where a service runs.
struct Place {
  NodeNames nodes = {};
  NodeNames promoted = {};

  bool operator==(const Place&) const = default;
};

/// A resource that should run and does so before any failure; see prediction::has_own_outage().
/// Fence devices are left out, because a device works without being started. The analysis follows
/// each of these by itself, and by_service() joins them into whole services.
struct Service {
  std::string id;
  Place place;
  std::string owner = {};  ///< the name of its policy::view::Service
  bool is_companion = false;
};

/// Ordered from harmless to harmful.
enum class Effect : std::uint8_t {
  kStays,
  kShrinks,     ///< a clone or bundle loses an instance
  kRestarts,    ///< it is interrupted, and ends where it was
  kMoves,       ///< it, one of its instances or its promoted role ends on another node
  kStops,       ///< it is down
  kBlocked,     ///< it is down until an administrator acts, although a node could run it
  kDuplicated,  ///< it is active or promoted in several partitions at once
};

/// What happens to a service that does not simply stay.
struct Change {
  std::size_t service = 0;  ///< a position in Report::services
  Effect effect = Effect::kStays;
  Place place = {};
  std::optional<prediction::OutageCause> cause = {};  ///< for kStops and kBlocked
  std::string reason = {};                            ///< set for every outage

  bool is_outage() const { return effect >= Effect::kStops; }
  bool operator==(const Change&) const = default;
};

/// One way in which a failure can end.
struct Outcome {
  std::string condition;  ///< "node1 wins the fence race"; empty if there is no other outcome
  NodeNames fenced;
  std::vector<Change> changes;  ///< in the order of the services

  bool has_outage() const;
};

struct Scenario {
  Failure failure;
  std::vector<Outcome> outcomes;   ///< several only if a fence race has no certain winner
  std::vector<std::string> notes;  ///< sentences about quorum and fencing

  bool has_outage() const;
};

struct Report {
  std::string quorum;  ///< the quorum settings in words
  std::vector<Service> services;
  /// Resources that should run and are down without any failure.
  std::vector<prediction::Outage> already_down;
  std::vector<Scenario> scenarios;
  std::vector<std::string> notes;  ///< sentences about what was assumed

  /// The number of single failures that can cause an outage.
  std::size_t single_points_of_failure() const;
  /// The same for one kind.
  std::size_t outages_of(FailureKind kind) const;
};

/// "node1 fails", "partition node1 | node2 node3".
std::string describe(const Failure& failure);

/// The names in JSON output and on the command line.
std::string_view name_of(FailureKind kind);
std::string_view name_of(Effect effect);

}  // namespace systole::crmd::what_if
