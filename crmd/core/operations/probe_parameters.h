#pragma once

#include <optional>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"

/// A resource is refreshed after its parameters were changed, and before it was restarted. A probe
/// with the new address or directory can miss what still runs, and the old one would never be
/// stopped. From protocol level 4 on, such a probe first runs with the parameters of the start.
///
/// If it finds the resource, the stop keeps those parameters. If not, somebody has stopped or
/// reconfigured the service by hand, and the next probe has the current parameters.
namespace systole::crmd {

/// The probe with the parameters of the start. Nothing if `order` is not a probe, or if those
/// parameters are unknown or are the ones that it has.
std::optional<Operation> probe_as_started(const OperationContext& state, const Operation& order);

/// Whether the resource is active, or the probe has no answer. An agent's error does not count: the
/// old parameters may be wrong, and a refresh is the way to get rid of them.
bool may_have_found_resource(const OperationResult& result);

}  // namespace systole::crmd
