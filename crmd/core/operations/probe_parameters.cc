#include "crmd/core/operations/probe_parameters.h"

#include <algorithm>

#include "crmd/core/interlock/definitions.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/wire/running_parameters.h"
#include "lib/model/execution.h"

namespace systole::crmd {

std::optional<Operation> probe_as_started(const OperationContext& state, const Operation& order) {
  if (!is_probe(order) || is_connection(order)) return std::nullopt;
  const auto running = state.operations.running.find(order.node_id);
  if (running == state.operations.running.end() || !running->second.contains(order.resource)) {
    return std::nullopt;
  }
  Operation probe = order;
  stop_as_it_runs(running->second, probe);
  if (std::ranges::is_permutation(probe.parameters, order.parameters)) return std::nullopt;
  return probe;
}

Operation as_executed(const OperationContext& state, const Operation& order) {
  Operation operation = probe_as_started(state, order).value_or(order);
  if (!is_probe(order) && order.task != "stop") return operation;
  const interlock::Claim* const claim = find_claim(state.ledger, {order.node, order.resource});
  if (claim != nullptr && claim->is_definite() && !claim->others.empty())
    use_definition(claim->service, operation);
  return operation;
}

bool had_other_definition(const OperationContext& state, const Operation& order,
                          const Operation& executed) {
  if (probe_as_started(state, order)) return true;
  return is_probe(order) && !executed.type.empty() &&
         interlock::service_of(executed).agent != interlock::service_of(order).agent;
}

bool would_repeat(const OperationContext& state, const Operation& probe) {
  const interlock::Claim* const claim = find_claim(state.ledger, {probe.node, probe.resource});
  return claim != nullptr && claim->is_definite() &&
         is_same_service(claim->service, interlock::service_of(probe));
}

bool may_have_found_resource(const OperationResult& result) {
  if (result.status != OpStatus::kDone) return result.status != OpStatus::kNotInstalled;
  return result.rc == 0 || result.rc == kPromotedRc || is_degradation(result) ||
         result.rc == static_cast<int>(model::ExitCode::kFailedPromoted);
}

}  // namespace systole::crmd
