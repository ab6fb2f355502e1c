#pragma once

#include "crmd/core/interlock/ledger.h"

/// A claim whose resource was redefined while it ran (rule 17). An agent with the wrong definition
/// finds nothing, and its stop succeeds without an effect. The claim therefore lists all
/// definitions, and lasts until each has been ruled out.
namespace systole::crmd::interlock {

/// Makes the operation use the agent and the parameters of `service`.
void use_definition(const Service& service, Operation& operation);

/// A probe is ordered. `probe` has the configured definition. Call it before note_order().
void note_configured(Ledger& ledger, const Operation& probe);

/// If `service` is one of the claim's other definitions, the next stop or probe uses it.
void prefer_definition(Claim& claim, const Service& service);

/// `service` has not found the service. Returns whether the claim goes on with another definition.
bool rule_out_definition(Claim& claim, const Service& service);

/// Removes `service` from the claim's other definitions, and returns whether it was among them.
bool drop_definition(Claim& claim, const Service& service);

}  // namespace systole::crmd::interlock
