#include "lib/base/peer_protocol.h"

#include <algorithm>
#include <cstddef>
#include <tuple>

#include "lib/base/strings.h"

namespace systole::base {

std::string to_string(const ProtocolRange& range) {
  return range.lowest == range.highest ? cat(range.lowest) : cat(range.lowest, "-", range.highest);
}

Result<ProtocolRange> parse_protocol_range(std::string_view text) {
  const std::size_t dash = text.find('-');
  const auto lowest = parse_integer<ProtocolLevel>(text.substr(0, dash));
  const auto highest =
      dash == std::string_view::npos ? lowest : parse_integer<ProtocolLevel>(text.substr(dash + 1));
  if (!lowest || !highest || *lowest == 0 || *lowest > *highest) {
    return {Errc::kInvalidArgument,
            cat("'", text, "' is not a protocol level (such as 7) or range (such as 7-8)")};
  }
  return ProtocolRange{*lowest, *highest};
}

ProtocolChoice negotiate_protocol(const std::map<NodeNumber, ProtocolOffer>& offers) {
  const auto support = [&](ProtocolLevel level) {
    std::size_t incumbents = 0;
    std::size_t nodes = 0;
    Milliseconds oldest{};
    for (const auto& [node, offer] : offers) {
      if (!offer.range.contains(level)) continue;
      ++nodes;
      oldest = std::max(oldest, offer.member_for);
      if (offer.incumbent) ++incumbents;
    }
    return std::make_tuple(incumbents, nodes, oldest, level);
  };
  // The best level is always the upper end of some node's range.
  ProtocolChoice choice;
  for (const auto& [node, offer] : offers) {
    if (support(offer.range.highest) > support(choice.level)) choice.level = offer.range.highest;
  }
  for (const auto& [node, offer] : offers) {
    if (!offer.range.contains(choice.level)) choice.incompatible.insert(node);
  }
  return choice;
}

}  // namespace systole::base
