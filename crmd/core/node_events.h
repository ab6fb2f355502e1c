#pragma once

#include "crmd/core/state.h"

/// Messages about nodes and quorum that concern several parts.
namespace systole::crmd {

void handle_report(ControllerState& state, NodeNumber sender, const message::Report& message);
void handle_fenced(ControllerState& state, const message::Fenced& message);
void handle_quorum(ControllerState& state, NodeNumber sender, const message::Quorum& message);

}  // namespace systole::crmd
