#pragma once

#include "crmd/core/operations/operation_state.h"

/// Decides whether a failed stop may cost a node its power (decision 0071). If not, the node gets
/// model::spared_stop_attribute(), plans block the resource, and its claim stays.
namespace systole::crmd {

/// Call it for each answer of an agent, after it has been recorded.
void judge_result(const OperationContext& state, const message::Result& message);

/// Has each resource probed again that was blocked in this way, and has been edited or deleted.
/// Call it after the ledger has got new rules, and before show_claims().
void retry_edited_resources(const OperationContext& state, const interlock::Rules& before);

}  // namespace systole::crmd
