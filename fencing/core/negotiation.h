#pragma once

#include <set>

#include "fencing/core/state.h"

namespace systole::fencing {

// The choice of a protocol level, which is part of every exchange (sync.h).
//
// Each member offers a range of levels. When all offers have been delivered, every member computes
// the same choice with base::negotiate_protocol(). A fencer that does not support the chosen level
// leaves the group. Levels 1 and 2 have the same messages. Marks, offers and the attributes of an
// offer in a sync message must stay readable at every future level.
//
// Release 1 does not negotiate, but it ignores unknown attributes and messages, and it obeys
// SyncMessage::left_out even about itself. Therefore:
//
// - A fencer that supports level 1 sends its state at once, with its offer in it.
// - Any other fencer first sends an OfferMessage, and its state only after the choice. That state
//   lists incompatible members as left out, which stops a release 1 fencer from acting on its own
//   requests. Sending it earlier would disable a release 1 cluster that the sender merely joins.

/// Whether this fencer holds its state back until a level is chosen.
bool defers_state(const State& state);

/// The members whose offer for the current exchange has not been delivered.
std::set<NodeNumber> missing_offers(const State& state);

/// Chooses the level from the complete offers. Emits StayOut if this fencer does not support it.
void choose_protocol(Context& context);

/// Members left without a new exchange, so the rest may have a higher level in common.
void withdraw_offers(Context& context);

}  // namespace systole::fencing
