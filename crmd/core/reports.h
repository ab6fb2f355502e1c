#pragma once

#include "crmd/core/state.h"

namespace systole::crmd {

/// Passes the reports of the parts on to the parts that they concern, until none is left. Call it
/// before anything reads state that a pending report would change.
void pass_reports_on(ControllerState& state);

}  // namespace systole::crmd
