#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "lib/base/duration.h"
#include "lib/base/ids.h"
#include "lib/base/result.h"

/// Negotiation of the protocol between the daemons of different nodes.
///
/// A level defines both the format of the messages and how each message is applied. A change to
/// either needs a new level.
namespace systole::base {

using ProtocolLevel = std::uint32_t;

/// The levels that a node supports; both ends are included.
struct ProtocolRange {
  ProtocolLevel lowest = 1;
  ProtocolLevel highest = 1;

  bool contains(ProtocolLevel level) const { return lowest <= level && level <= highest; }
  bool operator==(const ProtocolRange&) const = default;
};

/// The levels that this release implements. Release 0.6 implements the levels up to 7.
inline constexpr ProtocolRange kSupportedProtocol{7, 8};

/// The lowest level at which no member runs release 0.6. The controllers may send or apply a
/// message in a way that this release does not know only while their group has at least this level.
inline constexpr ProtocolLevel kLevelOfRelease07 = 8;

/// Formats a range as "7" or "7-8".
std::string to_string(const ProtocolRange& range);

/// Parses the output of to_string(). Returns kInvalidArgument for any other text, for level 0 and
/// for an empty range.
Result<ProtocolRange> parse_protocol_range(std::string_view text);

struct ProtocolOffer {
  ProtocolRange range;
  bool incumbent = false;     ///< the node was already working in a cluster
  Milliseconds member_for{};  ///< how long it has been in its group
};

struct ProtocolChoice {
  ProtocolLevel level = 1;
  std::set<NodeNumber> incompatible;  ///< nodes that do not support `level` and must stay out
};

/// Chooses the highest level that all nodes support. If there is none, it chooses the level that
/// the most incumbents support, then the most nodes, then the oldest member, so that a joining node
/// never displaces a working cluster. All nodes get the same result from the same offers.
ProtocolChoice negotiate_protocol(const std::map<NodeNumber, ProtocolOffer>& offers);

}  // namespace systole::base
