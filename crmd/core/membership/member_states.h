#pragma once

#include "crmd/core/membership/membership_state.h"

namespace systole::crmd {

/// Brings `node_state`, have-quorum and dc-uuid up to what the group knows.
void show_members(const MembershipContext& state, Cause cause = Cause::kOutside);

}  // namespace systole::crmd
