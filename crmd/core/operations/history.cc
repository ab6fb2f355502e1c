#include "crmd/core/operations/history.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/shutdown.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/failed_stops.h"
#include "crmd/core/operations/failure_streaks.h"
#include "crmd/core/operations/gated_orders.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/lasting_failures.h"
#include "crmd/core/operations/maintenance_end.h"
#include "crmd/core/operations/migration_targets.h"
#include "crmd/core/operations/migration_times.h"
#include "crmd/core/operations/probe_parameters.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/operations/shutdown_locks.h"
#include "crmd/core/operations/stream_positions.h"
#include "crmd/core/replication/alerts.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/permission.h"
#include "crmd/core/replication/recording.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"
#include "lib/model/kept_ties.h"

namespace systole::crmd {
namespace {

std::string resource_path(const std::string& id, const std::string& resource) {
  return base::cat(node_state_path(id), "/lrm[@id='", id, "']/lrm_resources/lrm_resource[@id='",
                   resource, "']");
}

void forget_entry(const OperationContext& state, const std::string& node,
                  const std::string& resource, const std::string& id) {
  if (!quotable(resource) || !quotable(node)) return;
  delete_path(state, base::cat(resource_path(node, resource), "/lrm_rsc_op[@id='", id, "']"),
              Cause::kExpected);
}

/// A reload replaces the entry of the last operation, and is recorded as a start. That of a
/// promoted instance has to keep its role, or another instance would be promoted without its
/// demotion.
Operation as_recorded(const OperationContext& state, Operation operation) {
  const bool reloads = operation.task == "reload" || operation.task == "reload-agent";
  if (!reloads) return operation;
  const xml::Element record =
      recorded_resource(state.replica, operation.node_id, operation.resource);
  const xml::Element last =
      record ? record.first_child("lrm_rsc_op", history_id(operation)) : record;
  if (last && (last.attribute("operation") == "promote" ||
               base::parse_integer<int>(last.attribute_or("rc-code", "")) == kPromotedRc)) {
    operation.task = "promote";
    operation.key = operation_key(operation.resource, operation.task, operation.interval);
  }
  return operation;
}

void record_pending(const OperationContext& state, const Operation& operation, const Now& now) {
  const xml::Document status = xml::Document::create("status");
  const xml::Element resources =
      append_resources(state.replica, status.root(), operation.node_id, operation.node);
  const xml::Element resource = append_lrm_resource(resources, operation);
  append_pending(resource, as_recorded(state, operation),
                 ordered_time(state, operation, wall_seconds(now)));
  write_position(resource, position_of_order(state, operation));
  if (const std::optional<std::string> target = recorded_target(state.replica, operation)) {
    xml::Element record =
        append_resources(state.replica, status.root(), *target, *target).append("lrm_resource");
    record.set_attribute("id", operation.resource);
    record.set_attribute(kMigrationSource, operation.node_id);
  }
  modify_status(state, status, Cause::kExpected);
}

/// An operation that runs once is recorded with the time at which it began, as in Pacemaker. Plans
/// compare these times across nodes, and the end of a long migrate_to often falls into the same
/// second as the operation that follows it.
OperationResult with_recorded_time(OperationResult result) {
  if (!is_recurring(result.operation) && result.last_run != 0) {
    result.last_rc_change = result.last_run;
  }
  return result;
}

}  // namespace

xml::Element append_resources(const Replica& replica, xml::Element status, const std::string& id,
                              const std::string& name) {
  xml::Element entry = status.append("node_state");
  entry.set_attribute("id", id);
  if (!node_state(replica, id)) {
    entry.set_attribute("uname", name);
    if (!remote_node_of(replica, name).empty()) entry.set_attribute("remote_node", "true");
  }
  xml::Element lrm = entry.append("lrm");
  lrm.set_attribute("id", id);
  return lrm.append("lrm_resources");
}

void record_result(const OperationContext& state, const OperationResult& result, Cause cause,
                   const Operation* order) {
  const xml::Document status = xml::Document::create("status");
  const xml::Element resources = append_resources(state.replica, status.root(),
                                                  result.operation.node_id, result.operation.node);
  const std::optional<TransitionKey> key = parse_transition_key(result.operation.transition_key);
  const bool unexpectedly_active = is_probe(result.operation) &&
                                   (result.rc == 0 || result.rc == kPromotedRc) && key &&
                                   key->target_rc != result.rc;
  const xml::Element resource = append_lrm_resource(resources, result.operation);
  OperationResult recorded = with_recorded_time(result);
  recorded.last_rc_change = ordered_time(state, result.operation, recorded.last_rc_change);
  recorded.operation = as_recorded(state, std::move(recorded.operation));
  append_result(resource, recorded, is_failure(result) || unexpectedly_active);
  write_position(resource, position_of_result(state, result.operation, order != nullptr));
  record_lock(state.replica, result, order != nullptr ? order->shutdown_lock : 0, resource);
  modify_status(state, status, cause);
}

void forget_operation(const OperationContext& state, const Operation& operation) {
  forget_entry(state, operation.node_id, operation.resource, history_id(operation));
}

void forget_failures(const OperationContext& state, const std::string& node,
                     const std::string& resource) {
  const xml::Element record = recorded_resource(state.replica, node, resource);
  if (!record) return;
  const std::vector<std::string> failures = past_failures(record);
  // The transition goes on: a restart that it has begun would else end after the demotion.
  for (const std::string& id : failures) forget_entry(state, node, resource, id);
  if (!failures.empty()) state.report(report::PlanNeeded{Urgency::kAfterwards});
}

namespace {

bool counts_as_failure(const Operation& operation) {
  if (operation.task == "monitor") return is_recurring(operation);
  // It says nothing of whether the resource can run on either node: a stop and a start follow.
  if (operation.task == "migrate_to" || operation.task == "migrate_from") return false;
  return operation.task != "delete" && operation.task != "cancel";
}

void count_failure(const OperationContext& state, const message::Result& message) {
  const Operation& operation = message.result.operation;
  if (!counts_as_failure(operation) || is_degradation(message.result)) return;
  const bool fatal_start = property_is_true(state.replica, "start-failure-is-fatal");
  const bool fatal = operation.task == "stop" || (operation.task == "start" && fatal_start);
  const std::string subject =
      base::cat(operation.resource, "#", operation.task, "_", operation.interval.count());
  const std::int64_t at = message.result.last_rc_change != 0 ? message.result.last_rc_change
                                                             : wall_seconds(message.now);
  set_attribute(state, operation.node, base::cat("fail-count-", subject),
                fatal ? "INFINITY" : "value++");
  set_attribute(state, operation.node, base::cat("last-failure-", subject), std::to_string(at));
  count_in_streak(state, operation, at);
  note_failure(state, operation);
}

}  // namespace

bool is_recorded_as_pending(const Replica& replica, const Operation& operation) {
  const xml::Element resource = recorded_resource(replica, operation.node_id, operation.resource);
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
void recurring_ended(const OperationContext& state, const Operation& operation) {
  const xml::Element resource =
      recorded_resource(state.replica, operation.node_id, operation.resource);
  const xml::Element entry =
      resource ? resource.first_child("lrm_rsc_op", operation.key) : xml::Element();
  if (!entry) return;
  const std::optional<TransitionKey> key = parse_transition_key(operation.transition_key);
  const bool by_the_way = entry.attribute_or("transition-key", "") == operation.transition_key ||
                          (key && key->transition < 0);
  if (by_the_way && was_overtaken(resource, entry)) return;
  forget_operation(state, operation);
  // No transition is going to start a monitor again that an executor has lost or has to renew.
  const bool remote = !remote_node_of(state.replica, operation.node).empty();
  if (!key || remote) state.report(report::PlanNeeded{Urgency::kAfterwards});
}

/// What changes the state of a resource makes the old answers of its monitors worthless.
bool ends_monitoring(const Operation& operation) {
  return !is_recurring(operation) && operation.task != "monitor" && !is_notification(operation) &&
         operation.task != "reload" && operation.task != "reload-agent";
}

bool reloads_promotable(const Operation& operation) {
  const auto is_limit = [](const auto& each) { return each.first == "CRM_meta_promoted_max"; };
  return operation.task.starts_with("reload") &&
         std::ranges::any_of(operation.parameters, is_limit);
}

/// Whether as_recorded() cannot tell the role of the instance when its reload is ordered.
bool order_loses_role(const Replica& replica, const Operation& operation) {
  if (!reloads_promotable(operation)) return false;
  const xml::Element record = recorded_resource(replica, operation.node_id, operation.resource);
  const xml::Element last =
      record ? record.first_child("lrm_rsc_op", history_id(operation)) : record;
  const int degraded = static_cast<int>(model::ExitCode::kDegradedPromoted);
  return !last || base::parse_integer<int>(last.attribute_or("rc-code", "")) == degraded;
}

/// The same for its result. By then only the pending entry has the role.
bool result_loses_role(const OperationContext& state, const Operation& operation) {
  return reloads_promotable(operation) && !is_recorded_as_pending(state.replica, operation);
}

/// Records what an agent has answered, and reports the end of the operation. `order` is null if the
/// operation was not in flight.
void apply_answer(const OperationContext& state, const message::Result& message,
                  const Operation* order, bool awaited) {
  const OperationResult& result = message.result;
  const Operation& operation = result.operation;
  const std::optional<TransitionKey> key = parse_transition_key(operation.transition_key);
  const bool as_expected = result.status == OpStatus::kDone && key && result.rc == key->target_rc;
  if (result_loses_role(state, operation)) reprobe_on(state, operation.node, operation.resource);
  if (is_probe(operation)) restore_earlier_failure(state, operation);
  record_result(state, result, as_expected && awaited ? Cause::kExpected : Cause::kOutside, order);
  if (as_expected) doubt_if_only_monitored(state, operation);
  if (as_expected && is_connection(operation)) connection_changed(state, operation);
  if (is_failure(result) && !message.repeated) count_failure(state, message);
  judge_result(state, message);
  state.report(report::OperationEnded{operation.transition_key, as_expected, order != nullptr});
}

/// The pending entry has replaced the one that told the resource's state. No plan probes a deleted
/// resource, so a record has to stay that says that it may be running.
void reprobe_after_lost_order(const OperationContext& state, const Operation& operation) {
  if (operation.task != "start" && !is_connection(operation)) {
    doubt_resource(state, operation.node_id, operation.resource);
  } else {
    forget_resource(state, operation.node_id, operation.resource, Cause::kOutside);
  }
}

/// See probe_parameters.h.
void apply_probe_as_started(const OperationContext& state, message::Result message,
                            const Operation& order, bool awaited) {
  Operation& probe = message.result.operation;
  if (may_have_found_resource(message.result) || would_repeat(state, probe)) {
    if (owes_restart(state.replica, order)) {
      // The pending entry has the configured agent, whose provider would stay in the record.
      forget_resource(state, order.node_id, order.resource, Cause::kOutside);
    } else {
      // The record gets the current definition, so that a refresh does not cause a restart.
      probe = order;
    }
    apply_answer(state, message, &order, awaited);
    return;
  }
  state.operations.running[order.node_id].erase(order.resource);
  forget_operation(state, order);
  state.report(report::OperationEnded{order.transition_key, false, true});
}

}  // namespace

void on_execute(const OperationContext& state, NodeNumber sender, const message::Execute& message) {
  if (message.round != state.agreement.round ||
      coordinator_of(state.agreement, state.members) != sender)
    return;
  state.operations.under_way = true;
  const Operation& operation = message.operation;
  const std::string remote = remote_node_of(state.replica, operation.node);
  const auto peer = state.members.peers.find(message.target);
  const bool possible = peer != state.members.peers.end() &&
                        peer->second.state == Peer::State::kMember &&
                        in_view(state.agreement, message.target);
  if (!possible) {
    state.report(report::OperationUnreachable{operation.transition_key});
    return;
  }
  if (operation.task == "delete") {
    // An instance that is too many may share its name with one that runs there, and stays.
    const xml::Element record =
        recorded_resource(state.replica, operation.node_id, operation.resource);
    if (!record || !is_recorded_as_active(record)) {
      // What a new agent stands for has to be looked for before it is started.
      const bool replaced = record && is_of_another_agent(record, operation);
      forget_resource(state, operation.node_id, operation.resource,
                      replaced ? Cause::kOutside : Cause::kExpected);
      if (message.target == state.self()) {
        to_executor(state, effect::ForgetResource{operation.resource, remote});
      }
    }
    state.report(report::OperationEnded{operation.transition_key, true});
    return;
  }
  if (!passes_interlock(state, message)) return;
  state.operations.in_flight[operation.transition_key] = InFlight{message.target, operation};
  state.operations.abandoned.erase(operation.node);
  note_order(state.operations.running[operation.node_id], operation);
  state.report(report::OperationStarted{operation});
  if (order_loses_role(state.replica, operation))
    reprobe_on(state, operation.node, operation.resource);
  if (!is_notification(operation)) record_pending(state, operation, message.now);
  if (message.target != state.self()) return;
  if (ends_monitoring(operation)) cancel_recurring_of(state, operation);
  if (is_probe(operation)) cancel_unrecorded_recurring_of(state, operation);
  effect::Execute order{as_executed(state, operation), remote};
  std::erase_if(order.operation.parameters,
                [](const auto& each) { return each.first == model::kKeptTiesParameter; });
  execute_when_saved(state, std::move(order));
}

void on_cancel(const OperationContext& state, NodeNumber sender, const message::Cancel& message) {
  if (message.round != state.agreement.round ||
      coordinator_of(state.agreement, state.members) != sender)
    return;
  const auto peer = state.members.peers.find(message.target);
  if (peer == state.members.peers.end() || peer->second.state != Peer::State::kMember) {
    state.report(report::OperationUnreachable{message.transition_key});
    return;
  }
  if (message.target != state.self()) return;
  to_executor(state, effect::CancelOperation{message.transition_key, message.key, message.resource,
                                             message.task, message.interval,
                                             remote_node_of(state.replica, message.node)});
}

void on_result(const OperationContext& state, NodeNumber sender, const message::Result& message,
               bool awaited) {
  const OperationResult& result = message.result;
  const Operation& operation = result.operation;
  if (message.concluded && !state.operations.in_flight.contains(operation.transition_key) &&
      !(message.never_ran && is_recorded_as_pending(state.replica, operation))) {
    return;
  }
  if (!state.members.peers.contains(sender)) return;
  alert_of_result(state, sender, message, is_repeated_failure(state.operations, result));
  const auto flight = state.operations.in_flight.find(operation.transition_key);
  const bool under_way = flight != state.operations.in_flight.end();
  // From another sender that is the coordinator, which concluded it: what the executor may yet say
  // of it is nobody's order.
  if (sender == state.self() || (under_way && flight->second.target == state.self())) {
    operation_left_executor(state, result);
  }
  std::optional<Operation> order;
  bool as_started = false;
  if (under_way) {
    if (message.never_ran) abandon(state.operations, flight->second);
    order = std::move(flight->second.operation);
    as_started = had_other_definition(state, *order, operation);
    if (!message.never_ran && !as_started) {
      note_result(state.operations.running[order->node_id], *order, result);
    }
    state.operations.in_flight.erase(flight);
    state.operations.last_operation_end = state.now.steady;
  }
  if (!message.never_ran && !message.repeated && result.status != OpStatus::kCancelled) {
    const history::EventId action = record_action(state, message, under_way);
    if (is_connection(operation)) record_connection(state, message, action);
  }
  if (is_notification(operation)) {
    // Its result is ignored. If a restart of the executor has swallowed it, it is still owed.
    const bool lost = message.never_ran && remote_node_of(state.replica, operation.node).empty();
    state.report(report::OperationEnded{operation.transition_key, !lost, under_way});
    return;
  }
  if (message.never_ran) {
    // Nobody can look at a remote node without its connection: it stays on record as begun until
    // the coordinator finds it.
    if (remote_node_of(state.replica, operation.node).empty()) {
      reprobe_after_lost_order(state, operation);
      state.report(report::OperationEnded{operation.transition_key, false, under_way});
    } else {
      state.report(report::OperationUnreachable{operation.transition_key});
    }
    return;
  }
  if (result.status == OpStatus::kCancelled) {
    if (is_recurring(operation)) recurring_ended(state, operation);
    // Another client of the executor can cancel a start or a stop, which then has not been done.
    state.report(
        report::OperationEnded{operation.transition_key, is_recurring(operation), under_way});
    return;
  }
  if (under_way && !message.concluded) remote_node_answered(state, operation);
  if (as_started) {
    apply_probe_as_started(state, message, *order, awaited);
  } else {
    apply_answer(state, message, order ? &*order : nullptr, awaited);
  }
}

bool may_forget_resource(Replica& replica, const Actor& actor, const std::string& node,
                         const std::string& resource) {
  if (!quotable(node) || !quotable(resource)) return true;
  return may_delete(replica, actor, resource_path(node, resource));
}

void forget_resource(const OperationContext& state, const std::string& node,
                     const std::string& resource, Cause cause) {
  if (!quotable(node) || !quotable(resource)) return;
  delete_path(state, resource_path(node, resource), cause);
}

void doubt_resource(const OperationContext& state, const std::string& node,
                    const std::string& resource) {
  const xml::Element record = recorded_resource(state.replica, node, resource);
  if (!record || !may_be_running(record)) {
    forget_resource(state, node, resource, Cause::kOutside);
    return;
  }
  // A plan probes for what is doubted on a connected node. To write the doubt anew would abort
  // every plan that connects again, without end.
  const bool connected = node_state(state.replica, node).attribute("in_ccm") == "true";
  if (connected && !record.first_child("lrm_rsc_op")) return;
  const xml::Document status = xml::Document::create("status");
  append_doubt(append_resources(state.replica, status.root(), node, node), record);
  forget_resource(state, node, resource, Cause::kOutside);
  modify_status(state, status, Cause::kOutside);
}

bool operations_go_on(const Replica& replica, const Operations& operations, const Now& now) {
  if (!operations.in_flight.empty()) return true;
  const Milliseconds pause = kStandstill + property_duration(replica, "transition-delay");
  return operations.last_operation_end && now.steady - *operations.last_operation_end < pause;
}

}  // namespace systole::crmd
