#pragma once

#include <optional>

#include "crmd/core/transition/coordination_state.h"

/// Between changes of members only the coordinator can be missed: where something has to be planned
/// and it says nothing for the bound of silence, it is asked, and left out if it does not answer
/// either.
namespace systole::crmd {

/// Something happened that the coordinator has to act upon.
void await_word(const TransitionContext& state);

/// A message of a member was delivered.
void note_word(const TransitionContext& state, NodeNumber sender, const Message& message);

/// Returns the coordinator if it has to be left out (crmd/core/replication/silence.h).
std::optional<NodeNumber> on_word_overdue(const TransitionContext& state);

}  // namespace systole::crmd
