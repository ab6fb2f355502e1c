#pragma once

#include <optional>
#include <string>

#include "crmd/core/operations/operation_state.h"

namespace systole::crmd {

/// Carries out a request to clean up, fail or probe resources. If a client of this node waits for
/// the answer of another node, that node is returned.
std::optional<NodeNumber> on_resource(const OperationContext& state, NodeNumber sender,
                                      const message::Resource& message);

/// The answer to a request that no controller can carry out.
ResourceAnswer unreachable(std::string reason);

}  // namespace systole::crmd
