#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// The order in which two nodes that have lost contact may fence each other (decision 0046).
///
/// The time after the split is divided into turns of equal length. The node with the lower id owns
/// the even turns and the other node the odd ones. The nodes therefore never fence at the same
/// time, even if they disagree about everything else.
namespace systole::fencing {

/// The cluster property that sets the length of a turn.
inline constexpr std::string_view kTurnProperty = "two-node-fencing-delay";

/// How useful a node would be as the survivor, best first.
enum class Standing : std::uint8_t {
  kServing,    ///< it is the preferred_survivor()
  kIdle,       ///< it could take the services over
  kNoNetwork,  ///< it has no carrier or no gateway on the network of a service address
  kDrained,    ///< it is in standby or shuts down
};

/// The number of the first turn that a node may use, counted from 0.
int first_turn(Standing standing, bool has_lower_id);

/// A node that could survive a split.
struct Contender {
  std::string name;
  std::uint32_t id = 0;  ///< Corosync's
  int weight = 0;        ///< 1 for each resource that runs on it, and 2 for each promoted one
  bool is_drained = false;
};

/// The node that should survive: of those that are not drained, the one that runs the most, and
/// then the one with the lowest id. Empty if all are drained.
std::string preferred_survivor(const std::vector<Contender>& nodes);

/// Never kNoNetwork, which only the node itself can tell.
Standing standing_of(const std::vector<Contender>& nodes, std::string_view node);

/// The times of the turns. Both nodes must have the same.
struct Schedule {
  /// The time before turn 0. It lets a peer rejoin that was only paused, and the devices answer.
  std::chrono::milliseconds lead{0};
  std::chrono::milliseconds turn{0};  ///< zero if the nodes take no turns

  /// Counted from the split.
  std::chrono::milliseconds begins(int number) const { return lead + number * turn; }

  bool operator==(const Schedule&) const = default;
};

/// The schedule for a value of kTurnProperty, stretched to what the devices need (turn_needs.h).
Schedule make_schedule(std::chrono::milliseconds property, const Schedule& needs);

/// Corosync needs up to this long to merge two nodes after their network has returned.
inline constexpr std::chrono::milliseconds kRejoinTime{10000};

}  // namespace systole::fencing
