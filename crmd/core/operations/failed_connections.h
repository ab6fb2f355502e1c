#pragma once

#include "crmd/core/operations/operation_state.h"

namespace systole::crmd {

/// Call it when this node is told to leave. Its connections end with its controller, but a failed
/// one would count as active, and this node would be fenced once the maintenance is over.
void forget_own_failed_connections(const OperationContext& state);

}  // namespace systole::crmd
