#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "fencing/witness/core/right_names.h"

namespace systole::witness {

struct LeaseMessage {
  std::string question{};  ///< names the sender's last request for a lease
  std::string answers{};   ///< the last question that the sender has received
  bool confirms = false;   ///< it grants that lease
  /// The length of the sender's leases, in milliseconds. Release 0.6 names none.
  std::optional<std::int64_t> term{};

  bool operator==(const LeaseMessage&) const = default;
};

struct RightsMessage {
  RightMap requests{};  ///< the sender wants or uses promises for these tokens
  RightMap grants{};    ///< these promises are on the sender's disk
  RightSet idle{};      ///< this ends the receiver's promise
  RightSet owned{};

  bool operator==(const RightsMessage&) const = default;
};

/// What a guard tells the other. Messages can be lost or late by any time, but those of one node
/// arrive in order, also across its restarts and boots.
struct PeerMessage {
  std::string name{};
  std::optional<std::int64_t> weight{};  ///< how much runs on the sender
  bool is_armed = false;
  bool goes_on = false;     ///< it has services, or may get some
  bool is_leaving = false;  ///< the cluster has stopped there
  std::string deposes{};    ///< a token: the sender counts the receiver as fenced
  std::string accepts{};    ///< the sender has seen this token, and brings no service back
  LeaseMessage lease{};
  RightsMessage rights{};

  bool operator==(const PeerMessage&) const = default;
};

std::string to_text(const PeerMessage& message);
/// Nothing for the message of a guard before release 0.6.
std::optional<PeerMessage> parse_peer_message(std::string_view text);

}  // namespace systole::witness
