#include "crmd/core/operations/probe_parameters.h"

#include <algorithm>

#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/wire/running_parameters.h"
#include "lib/model/execution.h"

namespace systole::crmd {

std::optional<Operation> probe_as_started(const OperationContext& state, const Operation& order) {
  if (state.agreement.level < 4 || !is_probe(order) || is_connection(order)) return std::nullopt;
  const auto running = state.operations.running.find(order.node_id);
  if (running == state.operations.running.end() || !running->second.contains(order.resource)) {
    return std::nullopt;
  }
  Operation probe = order;
  stop_as_it_runs(running->second, probe);
  if (std::ranges::is_permutation(probe.parameters, order.parameters)) return std::nullopt;
  return probe;
}

bool may_have_found_resource(const OperationResult& result) {
  if (result.status != OpStatus::kDone) return result.status != OpStatus::kNotInstalled;
  return result.rc == 0 || result.rc == kPromotedRc || is_degradation(result) ||
         result.rc == static_cast<int>(model::ExitCode::kFailedPromoted);
}

}  // namespace systole::crmd
