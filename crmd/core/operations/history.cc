#include "crmd/core/operations/history.h"

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/operations/shutdown_locks.h"
#include "crmd/core/replication/alerts.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// `status/node_state/lrm/lrm_resources` of a node, to be merged into the CIB.
xml::Element append_resources(const ControllerState& state, xml::Element status,
                              const std::string& id, const std::string& name) {
  xml::Element entry = status.append("node_state");
  entry.set_attribute("id", id);
  if (!node_state(state, id)) {
    entry.set_attribute("uname", name);
    if (!remote_node_of(state, name).empty()) entry.set_attribute("remote_node", "true");
  }
  xml::Element lrm = entry.append("lrm");
  lrm.set_attribute("id", id);
  return lrm.append("lrm_resources");
}

std::string resource_path(const std::string& id, const std::string& resource) {
  return base::cat(node_state_path(id), "/lrm[@id='", id, "']/lrm_resources/lrm_resource[@id='",
                   resource, "']");
}

/// Names that cannot stand inside the quotes of a path name nothing.
bool quotable(std::string_view text) {
  return text.find('\'') == std::string_view::npos;
}

void forget_entry(ControllerState& state, const std::string& node, const std::string& resource,
                  const std::string& id) {
  if (!quotable(resource) || !quotable(node)) return;
  delete_path(state, base::cat(resource_path(node, resource), "/lrm_rsc_op[@id='", id, "']"),
              Cause::kExpected);
}

void record_pending(ControllerState& state, const Operation& operation, const Now& now) {
  const xml::Document status = xml::Document::create("status");
  const xml::Element resources =
      append_resources(state, status.root(), operation.node_id, operation.node);
  append_pending(append_lrm_resource(resources, operation), operation, wall_seconds(now));
  modify_status(state, status, Cause::kExpected);
}

/// An operation that runs once is recorded with the time at which it began, as in Pacemaker. Plans
/// compare these times across nodes, and the end of a long migrate_to often falls into the same
/// second as the operation that follows it.
OperationResult with_recorded_time(const ControllerState& state, OperationResult result) {
  if (state.agreement.level >= 2 && !is_recurring(result.operation) && result.last_run != 0) {
    result.last_rc_change = result.last_run;
  }
  return result;
}

}  // namespace

void record_result(ControllerState& state, const OperationResult& result, Cause cause,
                   std::int64_t shutdown_lock) {
  const xml::Document status = xml::Document::create("status");
  const xml::Element resources =
      append_resources(state, status.root(), result.operation.node_id, result.operation.node);
  const std::optional<TransitionKey> key = parse_transition_key(result.operation.transition_key);
  const bool unexpectedly_active = is_probe(result.operation) &&
                                   (result.rc == 0 || result.rc == kPromotedRc) && key &&
                                   key->target_rc != result.rc;
  const xml::Element resource = append_lrm_resource(resources, result.operation);
  append_result(resource, with_recorded_time(state, result),
                is_failure(result) || unexpectedly_active);
  record_lock(state, result, shutdown_lock, resource);
  modify_status(state, status, cause);
}

void forget_operation(ControllerState& state, const Operation& operation) {
  forget_entry(state, operation.node_id, operation.resource, history_id(operation));
}

void forget_failures(ControllerState& state, const std::string& node, const std::string& resource) {
  const xml::Element record = recorded_resource(state, node, resource);
  if (!record) return;
  const std::vector<std::string> failures = past_failures(record);
  // The transition goes on: a restart that it has begun would else end after the demotion.
  for (const std::string& id : failures) forget_entry(state, node, resource, id);
  if (!failures.empty()) need_plan(state, Urgency::kAfterwards);
}

namespace {

bool counts_as_failure(const Operation& operation) {
  if (operation.task == "monitor") return is_recurring(operation);
  // It says nothing of whether the resource can run on either node: a stop and a start follow.
  if (operation.task == "migrate_to" || operation.task == "migrate_from") return false;
  return operation.task != "delete" && operation.task != "cancel";
}

void count_failure(ControllerState& state, const message::Result& message) {
  const Operation& operation = message.result.operation;
  if (!counts_as_failure(operation) || is_degradation(message.result)) return;
  const bool fatal_start =
      base::parse_bool(cluster_property(state, "start-failure-is-fatal", "true")).value_or(true);
  const bool fatal = operation.task == "stop" || (operation.task == "start" && fatal_start);
  const std::string subject =
      base::cat(operation.resource, "#", operation.task, "_", operation.interval.count());
  const std::int64_t at = message.result.last_rc_change != 0 ? message.result.last_rc_change
                                                             : wall_seconds(message.now);
  set_attribute(state, operation.node, base::cat("fail-count-", subject),
                fatal ? "INFINITY" : "value++");
  set_attribute(state, operation.node, base::cat("last-failure-", subject), std::to_string(at));
}

}  // namespace

bool is_recorded_as_pending(const ControllerState& state, const Operation& operation) {
  const xml::Element resource = recorded_resource(state, operation.node_id, operation.resource);
  if (!resource) return false;
  for (const xml::Element entry : resource.children("lrm_rsc_op")) {
    if (entry.attribute_or("transition-key", "") == operation.transition_key && is_pending(entry)) {
      return true;
    }
  }
  return false;
}

namespace {

/// A recurring operation is over. What a stop ended by the way stays on record; what the
/// coordinator or the executor's restart ended does not.
void recurring_ended(ControllerState& state, const Operation& operation) {
  const xml::Element resource = recorded_resource(state, operation.node_id, operation.resource);
  const xml::Element entry =
      resource ? resource.first_child("lrm_rsc_op", operation.key) : xml::Element();
  if (!entry) return;
  const std::optional<TransitionKey> key = parse_transition_key(operation.transition_key);
  const bool by_the_way = entry.attribute_or("transition-key", "") == operation.transition_key ||
                          (key && key->transition < 0);
  if (by_the_way && was_overtaken(resource, entry)) return;
  forget_operation(state, operation);
}

/// What changes the state of a resource makes the old answers of its monitors worthless.
bool ends_monitoring(const Operation& operation) {
  return !is_recurring(operation) && operation.task != "monitor" && !is_notification(operation) &&
         operation.task != "reload" && operation.task != "reload-agent";
}

/// Counts a result of an executor once. False: it was delivered before.
bool take_receipt(ControllerState& state, NodeNumber sender, const message::Result& message) {
  if (message.receipt == 0) return true;
  if (sender == state.self()) state.out.push_back(effect::ReleaseResult{message.receipt});
  const auto peer = state.replica.peers.find(sender);
  return peer != state.replica.peers.end() && peer->second.receipts.take(message.receipt);
}

}  // namespace

void on_execute(ControllerState& state, NodeNumber sender, const message::Execute& message) {
  if (message.round != state.agreement.round || coordinator_of(state) != sender) return;
  state.replica.under_way = true;
  const Operation& operation = message.operation;
  const std::string remote = remote_node_of(state, operation.node);
  const auto peer = state.replica.peers.find(message.target);
  const bool possible = peer != state.replica.peers.end() &&
                        peer->second.state == Peer::State::kMember &&
                        in_view(state, message.target);
  if (!possible) {
    operation_refused(state, operation.transition_key);
    return;
  }
  if (operation.task == "delete") {
    // An instance that is too many may share its name with one that runs there, and stays.
    const xml::Element record = recorded_resource(state, operation.node_id, operation.resource);
    if (!record || !is_recorded_as_active(record)) {
      // What a new agent stands for has to be looked for before it is started.
      const bool replaced = record && is_of_another_agent(record, operation);
      forget_resource(state, operation.node_id, operation.resource,
                      replaced ? Cause::kOutside : Cause::kExpected);
      if (message.target == state.self()) {
        to_executor(state, effect::ForgetResource{operation.resource, remote});
      }
    }
    operation_ended(state, operation.transition_key, true);
    return;
  }
  state.replica.in_flight[operation.transition_key] = InFlight{message.target, operation};
  note_order(state.replica.running[operation.node_id], operation);
  operation_started(state, operation);
  if (!is_notification(operation)) record_pending(state, operation, message.now);
  if (message.target != state.self()) return;
  if (ends_monitoring(operation)) cancel_recurring_of(state, operation);
  to_executor(state, effect::Execute{operation, remote});
}

void on_cancel(ControllerState& state, NodeNumber sender, const message::Cancel& message) {
  if (message.round != state.agreement.round || coordinator_of(state) != sender) return;
  const auto peer = state.replica.peers.find(message.target);
  if (peer == state.replica.peers.end() || peer->second.state != Peer::State::kMember) {
    operation_refused(state, message.transition_key);
    return;
  }
  if (message.target != state.self()) return;
  to_executor(state, effect::CancelOperation{message.transition_key, message.key, message.resource,
                                             message.task, message.interval,
                                             remote_node_of(state, message.node)});
}

void on_result(ControllerState& state, NodeNumber sender, const message::Result& message) {
  if (!take_receipt(state, sender, message)) return;
  const OperationResult& result = message.result;
  const Operation& operation = result.operation;
  if (message.concluded && !state.replica.in_flight.contains(operation.transition_key) &&
      !(message.never_ran && is_recorded_as_pending(state, operation))) {
    return;
  }
  const auto peer = state.replica.peers.find(sender);
  if (peer == state.replica.peers.end()) return;
  alert_of_result(state, sender, message);
  if (sender == state.self() && state.report && peer->second.state == Peer::State::kReporting) {
    state.report->results.push_back(message);
  }
  const auto flight = state.replica.in_flight.find(operation.transition_key);
  const bool under_way = flight != state.replica.in_flight.end();
  // From another sender that is the coordinator, which concluded it: what the executor may yet say
  // of it is nobody's order.
  if (sender == state.self() || (under_way && flight->second.target == state.self())) {
    operation_left_executor(state, result);
  }
  const std::int64_t shutdown_lock = under_way ? flight->second.operation.shutdown_lock : 0;
  if (under_way) {
    const Operation& order = flight->second.operation;
    if (!message.never_ran) note_result(state.replica.running[order.node_id], order, result);
    state.replica.in_flight.erase(flight);
    state.last_operation_end = state.now.steady;
  }
  if (is_notification(operation)) {
    operation_ended(state, operation.transition_key, true);
    return;
  }
  if (message.never_ran) {
    // Nobody can look at a remote node without its connection: it stays on record as begun until
    // the coordinator finds it.
    if (remote_node_of(state, operation.node).empty()) {
      forget_resource(state, operation.node_id, operation.resource, Cause::kOutside);
      operation_ended(state, operation.transition_key, false);
    } else {
      operation_unreachable(state, operation.transition_key);
    }
    return;
  }
  if (result.status == OpStatus::kCancelled) {
    if (is_recurring(operation)) recurring_ended(state, operation);
    operation_ended(state, operation.transition_key, true);
    return;
  }
  if (under_way && !message.concluded) remote_node_answered(state, operation);
  const bool failed = is_failure(result);
  const std::optional<TransitionKey> key = parse_transition_key(operation.transition_key);
  const bool as_expected = result.status == OpStatus::kDone && key && result.rc == key->target_rc;
  const bool awaited = awaits_operation(state, operation.transition_key);
  record_result(state, result, as_expected && awaited ? Cause::kExpected : Cause::kOutside,
                shutdown_lock);
  if (as_expected && is_connection(operation)) connection_changed(state, operation);
  if (failed && !message.repeated) count_failure(state, message);
  operation_ended(state, operation.transition_key, as_expected);
}

bool may_forget_resource(ControllerState& state, const Actor& actor, const std::string& node,
                         const std::string& resource) {
  if (!quotable(node) || !quotable(resource)) return true;
  return may_delete(state, actor, resource_path(node, resource));
}

void forget_resource(ControllerState& state, const std::string& node, const std::string& resource,
                     Cause cause) {
  if (!quotable(node) || !quotable(resource)) return;
  delete_path(state, resource_path(node, resource), cause);
}

void doubt_resource(ControllerState& state, const std::string& remote,
                    const std::string& resource) {
  const xml::Element record = recorded_resource(state, remote, resource);
  if (!record || !may_be_running(record)) {
    forget_resource(state, remote, resource, Cause::kOutside);
    return;
  }
  // A plan probes for what is doubted on a connected node. To write the doubt anew would abort
  // every plan that connects again, without end.
  const bool connected = node_state(state, remote).attribute("in_ccm") == "true";
  if (connected && !record.first_child("lrm_rsc_op")) return;
  const xml::Document status = xml::Document::create("status");
  append_doubt(append_resources(state, status.root(), remote, remote), record);
  forget_resource(state, remote, resource, Cause::kOutside);
  modify_status(state, status, Cause::kOutside);
}

}  // namespace systole::crmd
