#pragma once

#include "crmd/core/replication/agreement_state.h"

/// Chooses the protocol level of the controllers' group in each round of agreement.
///
/// SyncBegin and Summary have the same format at every level, so any two releases can read each
/// other's range. A controller without a level in common with the group exits before the round
/// completes. The others then run a round without it, and neither side fences the other.
namespace systole::crmd {

/// Call it when all summaries of the round have arrived. Returns false if some members have to
/// stay out; the round is abandoned then.
bool negotiate_level(const AgreementContext& state);

}  // namespace systole::crmd
