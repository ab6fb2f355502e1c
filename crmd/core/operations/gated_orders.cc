#include "crmd/core/operations/gated_orders.h"

#include <utility>

#include "crmd/core/interlock/claims.h"
#include "crmd/core/interlock/definitions.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/probe_parameters.h"
#include "crmd/core/operations/shown_claims.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// Only a probe with the parameters of a claim can release it; see probe_parameters.h.
void recall_parameters(const OperationContext& state, const Operation& probe) {
  const interlock::Claim* const claim = find_claim(state.ledger, {probe.node, probe.resource});
  if (claim == nullptr || !claim->is_definite()) return;
  const interlock::Service service = interlock::service_of(probe);
  if (claim->service.agent != service.agent) return;
  state.operations.running[probe.node_id][probe.resource] =
      is_same_service(claim->service, service) ? service.parameters : claim->service.parameters;
}

/// Whether this node is the one to know that no executor will begin the operation from now on.
bool knows_end_of_pin(const OperationContext& state, const std::string& machine,
                      const std::string& key, const interlock::Pin& pin) {
  const Executors& executors = state.executors;
  const interlock::Ledger& ledger = state.ledger;
  if (executors.unsaved.contains(key)) return false;
  if (machine == ledger.own.name)
    return executors.local.connected && !executors.local.unanswered.contains(key);
  if (ledger.rows.at(machine).state != interlock::Row::State::kRemote) return false;
  if (pin.sender == ledger.own.name) {
    const auto link = executors.remote.find(machine);
    return link == executors.remote.end() || !link->second.unanswered.contains(key);
  }
  const auto sender = ledger.rows.find(pin.sender);
  const bool is_down = sender == ledger.rows.end()
                           ? ledger.whole || !ledger.rules.unconfigured.needs_fencing
                           : sender->second.belongs_in_copy();
  return is_down && coordinator_of(state.agreement, state.members) == state.self();
}

/// The claim of a deleted resource is doubted under its new id. Without a claim behind it, that
/// doubt would still have the node fenced. Another refusal writes it again if it is needed.
void forget_unclaimed_doubts(const OperationContext& state, const std::string& node,
                             const std::string& id) {
  const xml::Element records = recorded_resources(state.replica, id);
  if (!records || is_reachable(state.ledger, node)) return;
  std::vector<std::string> unclaimed;
  for (const xml::Element record : records.children("lrm_resource")) {
    std::string resource(record.id());
    if (was_doubted(record) && !record.first_child("lrm_rsc_op") &&
        find_claim(state.ledger, {node, resource}) == nullptr) {
      unclaimed.push_back(std::move(resource));
    }
  }
  for (const std::string& resource : unclaimed)
    forget_resource(state, id, resource, Cause::kOutside);
}

}  // namespace

bool passes_interlock(const OperationContext& state, const message::Execute& message) {
  const Operation& operation = message.operation;
  interlock::Ledger& ledger = state.ledger;
  const interlock::Verdict verdict = judge(ledger, operation);
  if (!verdict.passes()) {
    const interlock::Place& obstacle = verdict.obstacles.front();
    state.report(report::InterlockObjects{operation, obstacle.machine, obstacle.resource});
    if (ledger.rules.enforced) {
      doubt_obstacles(state, message, verdict.obstacles);
      return false;
    }
  }
  if (ledger.active && is_probe(operation)) {
    interlock::note_configured(ledger, operation);
    recall_parameters(state, operation);
  }
  interlock::note_order(ledger, as_executed(state, operation),
                        node_name(state.replica, message.target), verdict);
  if (ledger.unsaved.contains(operation.transition_key)) {
    state.multicast(message::ClaimsSaved{operation.transition_key});
  }
  return true;
}

void execute_when_saved(const OperationContext& state, effect::Execute order) {
  const std::string key = order.operation.transition_key;
  const bool has_executor = order.remote.empty() || state.executors.remote.contains(order.remote);
  if (has_executor && state.ledger.unsaved.contains(key)) {
    state.executors.unsaved.emplace(key, std::move(order));
    return;
  }
  if (!has_executor) tell_ended_pins(state);
  to_executor(state, std::move(order));
}

void execute_saved_orders(const OperationContext& state) {
  bool has_dropped = false;
  std::vector<std::string> saved;
  for (const auto& [key, order] : state.executors.unsaved) {
    if (!state.ledger.unsaved.contains(key)) saved.push_back(key);
  }
  for (const std::string& key : saved) {
    effect::Execute order = std::move(state.executors.unsaved.extract(key).mapped());
    const interlock::Claim* const claim =
        find_claim(state.ledger, {order.operation.node, order.operation.resource});
    if (claim != nullptr && claim->pins.contains(key) && state.operations.in_flight.contains(key)) {
      execute_when_saved(state, std::move(order));
    } else {
      has_dropped = true;
    }
  }
  if (has_dropped) reconcile_operations(state);
}

void enter_result(const OperationContext& state, NodeNumber sender,
                  const message::Result& message) {
  if (message.concluded || !state.members.peers.contains(sender)) return;
  const OperationResult& result = message.result;
  const Operation& operation = result.operation;
  state.executors.local.unanswered.erase(operation.transition_key);
  const auto link = state.executors.remote.find(operation.node);
  if (link != state.executors.remote.end()) link->second.unanswered.erase(operation.transition_key);
  if (state.ledger.active && operation.task == "stop" && is_failure(result) &&
      state.ledger.rules.of(operation.resource).ignores_failed_stop) {
    state.log(base::LogLevel::kWarning,
              base::cat("the stop of ", operation.resource, " on ", operation.node,
                        " has failed; because of on-fail=ignore, it may now run twice"));
  }
  // A node that leaves must wait for the probe with each further definition.
  const interlock::Claim* const claim =
      find_claim(state.ledger, {operation.node, operation.resource});
  if (claim != nullptr && !claim->others.empty()) state.operations.postponed_leaves.erase(sender);
  interlock::note_result(state.ledger, result, node_name(state.replica, sender));
}

void tell_ended_pins(const OperationContext& state) {
  if (!state.ledger.active || !state.agreement.synchronized()) return;
  const auto earlier = std::exchange(state.executors.delayed_pins, {});
  Milliseconds next = kLongest;
  for (const auto& [machine, row] : state.ledger.rows) {
    for (const auto& [resource, claim] : row.claims) {
      for (const auto& [key, pin] : claim.pins) {
        if (!knows_end_of_pin(state, machine, key, pin)) continue;
        // A remote executor may still have the operation. Once its delay is over, it runs before
        // any later one.
        const Milliseconds due =
            earlier.contains(key) ? earlier.at(key) : state.now.steady + pin.delay;
        if (machine == state.ledger.own.name || due <= state.now.steady) {
          state.multicast(message::Unpinned{machine, resource, key});
        } else {
          state.executors.delayed_pins[key] = due;
          next = std::min(next, due - state.now.steady);
        }
      }
    }
  }
  if (next < kLongest) state.out.push_back(effect::ArmTimer{{TimerId::Kind::kPins, 0}, next});
}

ResourceAnswer release_claim(const OperationContext& state, const ResourceRequest& request) {
  const interlock::Claim* const claim = find_claim(state.ledger, {request.node, request.resource});
  if (claim != nullptr && !claim->pins.empty() && is_reachable(state.ledger, request.node)) {
    return {1, static_cast<int>(OpStatus::kError),
            base::cat("an operation of ", request.resource, " is running on ", request.node,
                      "; wait for its end")};
  }
  if (!state.ledger.active || !interlock::release(state.ledger, {request.node, request.resource})) {
    return {1, static_cast<int>(OpStatus::kError),
            base::cat(request.resource, " has no claim on ", request.node)};
  }
  const std::string id = attribute_node_id(state.replica, request.node);
  const std::string text =
      base::cat("User ", request.user.empty() ? "root" : request.user,
                " has released the claim of ", request.resource, " on ", request.node);
  state.log(base::LogLevel::kWarning, text);
  if (coordinator_of(state.agreement, state.members) == state.self()) {
    state.out.push_back(
        effect::Alert{ConfigurationAlert{request.node, id, "claim-released", text}});
  }
  state.operations.running[id].erase(request.resource);
  state.report(report::PlanNeeded{Urgency::kHard});
  forget_resource(state, id, request.resource, Cause::kOutside);
  if (state.ledger.rules.find(request.resource) == nullptr)
    forget_unclaimed_doubts(state, request.node, id);
  return {};
}

}  // namespace systole::crmd
