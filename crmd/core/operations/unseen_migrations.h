#pragma once

#include <string>

#include "crmd/core/operations/operation_state.h"

/// An executor goes on with a migrate_to when the status is lost. If its node fails before anybody
/// has the result, the resource can arrive on the target after the probe there has found nothing.
namespace systole::crmd {

/// Has the other nodes probed again for each resource that may migrate, that runs nowhere, and
/// whose state on the node with this id is unknown. Call it before that node's history is erased.
void reprobe_unseen_migrations(const OperationContext& state, const std::string& node);

}  // namespace systole::crmd
