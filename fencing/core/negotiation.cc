#include "fencing/core/negotiation.h"

#include <map>
#include <string>

#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

/// The offers of the members that nobody has left out.
std::map<NodeNumber, base::ProtocolOffer> valid_offers(const Negotiation& negotiation) {
  std::map<NodeNumber, base::ProtocolOffer> offers;
  for (const auto& [node, offer] : negotiation.offers) {
    offers[node] = {.range = offer.protocol, .incumbent = offer.incumbent};
  }
  for (const auto& [sender, offer] : negotiation.offers) {
    for (const NodeNumber node : offer.left_out) offers.erase(node);
  }
  return offers;
}

}  // namespace

std::set<NodeNumber> missing_offers(const State& state) {
  std::set<NodeNumber> missing = state.sync.members;
  for (const auto& [sender, offer] : state.negotiation.offers) {
    missing.erase(sender);
    for (const NodeNumber node : offer.left_out) missing.erase(node);
  }
  return missing;
}

void choose_protocol(Context& context) {
  State& state = context.state;
  Negotiation& negotiation = state.negotiation;
  const base::ProtocolChoice choice = base::negotiate_protocol(valid_offers(negotiation));
  negotiation.choice = choice;
  if (choice.incompatible.contains(state.self.number)) {
    negotiation.excluded = true;
    context.emit(StayOut{base::cat(
        "this fencer stays out of the cluster: it offers peer protocol ",
        base::to_string(state.self.protocol), ", but the other fencers use level ", choice.level,
        "; install a compatible release or correct SYSTOLE_PEER_PROTOCOL")});
    return;
  }
  for (const NodeNumber node : choice.incompatible) {
    context.log(base::LogLevel::kError,
                base::cat("the fencer of ",
                          node_name(state, node).value_or(base::cat("node ", node.value())),
                          " stays out of the cluster: it offers peer protocol ",
                          base::to_string(negotiation.offers.at(node).protocol),
                          ", but the other fencers use level ", choice.level));
  }
}

void withdraw_offers(Context& context) {
  Negotiation& negotiation = context.state.negotiation;
  if (!negotiation.choice) return;
  const std::set<NodeNumber>& members = context.state.sync.members;
  std::erase_if(negotiation.offers,
                [&members](const auto& offer) { return !members.contains(offer.first); });
  const base::ProtocolChoice choice = base::negotiate_protocol(valid_offers(negotiation));
  if (choice.level != negotiation.choice->level) {
    context.log(base::LogLevel::kNotice,
                base::cat("the fencers now use peer protocol level ", choice.level));
  }
  negotiation.choice = choice;
}

}  // namespace systole::fencing
