#pragma once

#include "crmd/core/operations/operation_state.h"

/// A node that has said goodbye with claims gets model::kKeptServicesAttribute, so that no plan
/// fences it for them (decision 0071).
///
/// Where sbd runs, the DC also writes the attribute into the configuration. The node's watchdog is
/// off, and the fencers must still know that after all other nodes have rebooted.
namespace systole::crmd {

/// Makes the attributes agree with the ledger. Call it after each change of its rows.
void show_kept_services(const OperationContext& state);

}  // namespace systole::crmd
