#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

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
  kServing,    ///< it runs at least as many services as its peer
  kIdle,       ///< it could take the services over
  kNoNetwork,  ///< it has no carrier on the network of a service address
  kDrained,    ///< it is in standby or shuts down
};

/// The number of the first turn that a node may use, counted from 0.
int first_turn(Standing standing, bool has_lower_id);

/// When a turn begins, counted from the split. The time before turn 0 lets a peer rejoin that was
/// only paused.
std::chrono::milliseconds turn_begins(int turn, std::chrono::milliseconds length);

}  // namespace systole::fencing
