#pragma once

#include "crmd/core/state.h"

namespace systole::crmd {

/// When a member of the round was known by another id, forgets its record under
/// that id. If the member's new id was that of an absent node, the absent node's record moves to
/// the free id, so that it still counts as lost or as cleanly stopped. Call it before the members'
/// names are taken over.
void follow_renumbered_nodes(ControllerState& state);

}  // namespace systole::crmd
