#pragma once

#include <string>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"

/// An executor goes on with a migrate_to when the status is lost. If its node fails before anybody
/// has the result, the resource can arrive on the target after the probe there has found nothing.
namespace systole::crmd {

/// Has the other nodes probed again for each resource that may migrate, that runs nowhere, and
/// whose state on the node with this id is unknown. Call it before that node's history is erased.
void reprobe_unseen_migrations(const OperationContext& state, const std::string& node);

/// Call it when a result that nobody has waited for is on record. Below level 4, nothing tells a
/// plan that the probe of the target came before the end of such a migrate_to, so it is repeated.
void reprobe_after_late_migration(const OperationContext& state, const Operation& operation);

/// Call it before the result of an operation in flight is recorded. A probe whose pending entry was
/// erased for a late migration may have looked before the arrival, so it is repeated too.
void repeat_overtaken_probe(const OperationContext& state, const Operation& operation);

}  // namespace systole::crmd
