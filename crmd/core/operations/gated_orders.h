#pragma once

#include <string>

#include "crmd/core/operations/operation_state.h"

/// The way of an order through the interlock (crmd/core/interlock/ledger.h) to its executor.
namespace systole::crmd {

/// Asks the gate, and enters the order in the ledger if it passes. Otherwise it reports the
/// refusal, and nothing else may be done with the order.
bool passes_interlock(const OperationContext& state, const message::Execute& message);

/// Hands the order to its executor, as soon as the members have saved its claim.
void execute_when_saved(const OperationContext& state, effect::Execute order);

/// Executes the orders whose claims have been saved since.
void execute_saved_orders(const OperationContext& state);

/// Enters a result in the ledger. It may be one that was delivered before.
void enter_result(const OperationContext& state, NodeNumber sender, const message::Result& message);

/// Tells the group of the pins whose operations no executor has any more.
void tell_ended_pins(const OperationContext& state);

/// A person releases a claim. The resource's record on that node is erased with it.
ResourceAnswer release_claim(const OperationContext& state, const ResourceRequest& request);

}  // namespace systole::crmd
