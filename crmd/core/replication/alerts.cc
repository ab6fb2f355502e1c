#include "crmd/core/replication/alerts.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/cib/sections.h"
#include "lib/model/execution.h"

namespace systole::crmd {
namespace {

bool has_alerts(const Replica& replica) {
  const xml::Element alerts =
      cib::find_section(replica.document.root(), *cib::section_named("alerts"));
  return alerts && alerts.first_child("alert");
}

void tell(const ReplicaContext& state, AlertEvent event) {
  state.out.push_back(effect::Alert{std::move(event)});
}

/// A node that comes for the first time has not said its name yet; Corosync's configuration has it.
std::string name_of(const ReplicaContext& state, NodeNumber node) {
  if (state.replica.live && state.replica.names.contains(node))
    return node_name(state.replica, node);
  const std::string name = configured_name(state.replica, node);
  return name.empty() ? std::to_string(node.value()) : name;
}

/// What the record says of the recurring operation that an end belongs to; null: nothing.
xml::Element recorded_entry(const Replica& replica, const Operation& operation) {
  const xml::Element resource = recorded_resource(replica, operation.node_id, operation.resource);
  return resource ? resource.first_child("lrm_rsc_op", operation.key) : xml::Element();
}

std::optional<int> target_of(std::string_view transition_key) {
  const std::optional<TransitionKey> key = parse_transition_key(transition_key);
  return key ? std::optional<int>(key->target_rc) : std::nullopt;
}

/// The code that the operation was to have. An end has the key of what ended it, which expects
/// nothing of the operation.
int expected_code(const Replica& replica, const OperationResult& result) {
  std::string_view key = result.operation.transition_key;
  if (result.status == OpStatus::kCancelled) {
    const xml::Element entry = recorded_entry(replica, result.operation);
    if (entry) key = entry.attribute_or("transition-key", key);
  }
  return target_of(key).value_or(0);
}

bool is_expected_probe(const OperationResult& result) {
  return result.operation.task == "monitor" && result.operation.interval == Milliseconds::zero() &&
         target_of(result.operation.transition_key) == result.rc;
}

/// Whether an executor said so, or somebody in its place of an operation that it would not take.
bool comes_from_executor(const message::Result& message) {
  if (message.never_ran || message.concluded || message.repeated) return false;
  // Made up where there was nothing to end.
  return message.receipt != 0 || message.result.status != OpStatus::kCancelled;
}

std::string describe_end(const OperationResult& result) {
  const auto status = static_cast<model::ExecutionStatus>(result.status);
  return std::string(status == model::ExecutionStatus::kDone
                         ? model::describe(static_cast<model::ExitCode>(result.rc))
                         : model::describe(status));
}

}  // namespace

void alert_of_members(const ReplicaContext& state, const LocalQuorum& quorum,
                      const std::set<NodeNumber>& members) {
  if (!quorum.known || !has_alerts(state.replica)) return;
  std::set<NodeNumber> changed;
  std::set_symmetric_difference(members.begin(), members.end(), quorum.members.begin(),
                                quorum.members.end(), std::inserter(changed, changed.end()));
  for (const NodeNumber node : changed) {
    const bool member = members.contains(node);
    // A node begins alone, and what it finds then is no news.
    if (member && !quorum.quorate) continue;
    tell(state, NodeAlert{name_of(state, node), node_id(node), member});
  }
}

void alert_of_fencing(const ReplicaContext& state, const event::FenceObserved& fencing) {
  if (!has_alerts(state.replica)) return;
  tell(state, FencingAlert{fencing.target, fencing.description, fencing.rc});
}

void alert_of_result(const ReplicaContext& state, NodeNumber sender, const message::Result& message,
                     bool is_repeated) {
  const OperationResult& result = message.result;
  if (sender != state.self() || !comes_from_executor(message) || is_expected_probe(result) ||
      !has_alerts(state.replica)) {
    return;
  }
  const Operation& operation = result.operation;
  ResourceAlert alert;
  alert.node = operation.node;
  alert.resource = operation.resource;
  alert.task = operation.task;
  alert.interval = operation.interval;
  alert.target_rc = expected_code(state.replica, result);
  alert.rc = result.rc;
  alert.status = static_cast<int>(result.status);
  alert.description = describe_end(result);
  alert.exec_time = result.exec_time;
  alert.is_repeated = is_repeated;
  tell(state, std::move(alert));
}

void alert_of_attribute(const ReplicaContext& state, const std::string& node,
                        const std::string& name, const std::optional<std::string>& value) {
  // Alert agents are written for Pacemaker, which has no such attributes.
  if (!has_alerts(state.replica) || name.starts_with("#systole-")) return;
  tell(state,
       AttributeAlert{node, attribute_node_id(state.replica, node), name, value.value_or("")});
}

}  // namespace systole::crmd
