#pragma once

#include <map>
#include <string>

#include "crmd/core/interlock/members.h"
#include "crmd/core/operations/operation_state.h"

namespace systole::crmd {

/// A group that reaches the interlock's protocol level has to believe its status once. This adds
/// the recorded services to the rows of the members that come from a lower level, and returns the
/// rows of the other machines.
interlock::Rows seed_ledger(const OperationContext& state,
                            std::map<std::string, interlock::Offer>& offers);

}  // namespace systole::crmd
