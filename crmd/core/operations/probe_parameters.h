#pragma once

#include <optional>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"

/// A resource is refreshed after its parameters were changed, and before it was restarted. A probe
/// with the new address or directory can miss what still runs, and the old one would never be
/// stopped. Such a probe therefore first runs with the parameters of the start.
///
/// If it finds nothing, somebody has stopped or reconfigured the service by hand, and the next
/// probe has the current parameters. The claim keeps both
/// definitions, with their agents; see crmd/core/interlock/definitions.h.
namespace systole::crmd {

/// The probe with the parameters of the start. Nothing if `order` is not a probe, or if those
/// parameters are unknown or are the ones that it has.
std::optional<Operation> probe_as_started(const OperationContext& state, const Operation& order);

/// What the executor gets for `order`. A probe or a stop may have an earlier definition.
Operation as_executed(const OperationContext& state, const Operation& order);

/// Whether `order` is a probe that has run with an earlier definition, as `executed`.
bool had_other_definition(const OperationContext& state, const Operation& order,
                          const Operation& executed);

/// Whether another probe would have the same definition as this one, whose result the ledger has.
bool would_repeat(const OperationContext& state, const Operation& probe);

/// Whether the resource is active, or the probe has no answer. An agent's error does not count: the
/// old parameters may be wrong, and a refresh is the way to get rid of them.
bool may_have_found_resource(const OperationResult& result);

}  // namespace systole::crmd
