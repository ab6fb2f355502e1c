#pragma once

#include <string>
#include <vector>

#include "crmd/core/operations/operation_state.h"

/// Tells the planner what only the ledger knows, so that the gate rarely has to refuse. A claim
/// that the status lacks becomes a doubt (decision 0015): a plan probes for the resource, or takes
/// it for active where it cannot. All members do this at the same place in the order of messages.
namespace systole::crmd {

/// Call it after anything that may have erased a record. An empty `resource` means all.
void show_claims(const OperationContext& state, const std::string& resource = {});

/// Has the obstacles of a refused order probed, whatever the status says of them. The pauses
/// between two such probes grow.
void doubt_obstacles(const OperationContext& state, const message::Execute& refused,
                     const std::vector<interlock::Place>& obstacles);

/// Whether the node has a claim whose probe has yet to report.
bool has_unprobed_claims(const OperationContext& state, NodeNumber node);

}  // namespace systole::crmd
