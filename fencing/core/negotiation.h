#pragma once

#include <set>

#include "fencing/core/state.h"

namespace systole::fencing {

// The choice of a protocol level, which is part of every exchange (sync.h).
//
// Each member offers a range of levels. When all offers have been delivered, every member computes
// the same choice with base::negotiate_protocol(). A fencer that does not support the chosen level
// leaves the group. A fencer sends its offer within its state. Marks, offers and the attributes of
// an offer in a sync message must stay readable at every future level.

/// The members whose offer for the current exchange has not been delivered.
std::set<NodeNumber> missing_offers(const State& state);

/// Chooses the level from the complete offers. Emits StayOut if this fencer does not support it.
void choose_protocol(Context& context);

/// Members left without a new exchange, so the rest may have a higher level in common.
void withdraw_offers(Context& context);

}  // namespace systole::fencing
