#include "crmd/core/operations/executor_link.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/operations/gated_orders.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/migration_times.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"
#include "lib/model/kept_ties.h"

namespace systole::crmd {
namespace {

void cancel_recurring(const OperationContext& state, const ExecutorLink& link,
                      const ExecutorLink::Recurring& recurring) {
  TransitionKey key;
  key.action = static_cast<std::uint32_t>(++state.executors.own_cancels);
  key.uuid = state.boot.transition_uuid;
  to_executor(state, effect::CancelOperation{
                         to_string(key),
                         operation_key(recurring.resource, recurring.task, recurring.interval),
                         recurring.resource, recurring.task, recurring.interval, link.remote});
}

std::string name_of(const OperationContext& state, const ExecutorLink& link) {
  return link.remote.empty() ? node_name(state.replica, state.self()) : link.remote;
}

std::string id_of(NodeNumber self, const ExecutorLink& link) {
  return link.remote.empty() ? node_id(self) : link.remote;
}

/// Recurring operations of the executor's node in the group's record.
std::set<ExecutorLink::Recurring> recorded_recurring(const Replica& replica, NodeNumber self,
                                                     const ExecutorLink& link) {
  std::set<ExecutorLink::Recurring> out;
  const xml::Element at = recorded_resources(replica, id_of(self, link));
  if (!at) return out;
  for (const xml::Element resource : at.children("lrm_resource")) {
    for (const xml::Element entry : resource.children("lrm_rsc_op")) {
      const auto interval =
          base::parse_integer<std::int64_t>(entry.attribute_or("interval", "0")).value_or(0);
      // An entry of a failure repeats what another one tells.
      if (interval <= 0 || entry.id() != entry.attribute_or("operation_key", "")) continue;
      if (was_overtaken(resource, entry)) continue;
      out.insert({std::string(resource.id()), std::string(entry.attribute_or("operation", "")),
                  Milliseconds(interval)});
    }
  }
  return out;
}

void tell_ended(const OperationContext& state, const ExecutorLink& link,
                const ExecutorLink::Recurring& recurring, const std::string& transition_key) {
  message::Result ended;
  ended.now = state.now;
  Operation& operation = ended.result.operation;
  operation.transition_key = transition_key;
  operation.resource = recurring.resource;
  operation.task = recurring.task;
  operation.interval = recurring.interval;
  operation.key = operation_key(recurring.resource, recurring.task, recurring.interval);
  operation.node = name_of(state, link);
  operation.node_id = id_of(state.self(), link);
  ended.result.status = OpStatus::kCancelled;
  state.multicast(ended);
}

void reconcile_recurring(const OperationContext& state, const ExecutorLink& link) {
  const std::set<ExecutorLink::Recurring> recorded =
      recorded_recurring(state.replica, state.self(), link);
  for (const ExecutorLink::Recurring& recurring : link.recurring) {
    if (!recorded.contains(recurring)) cancel_recurring(state, link, recurring);
  }
  for (const ExecutorLink::Recurring& recurring : recorded) {
    if (link.recurring.contains(recurring)) continue;
    tell_ended(state, link, recurring, {});
  }
}

void request_doubt_of(const OperationContext& state, xml::Element own_record) {
  const xml::Document status = xml::Document::create("status");
  xml::Element lrm = append_node_state(state.replica, status.root(), state.self()).append("lrm");
  lrm.set_attribute("id", node_id(state.self()));
  append_doubt(lrm.append("lrm_resources"), own_record);
  request_status_change(state, status);
}

void give_up(const OperationContext& state, const Operation& operation) {
  message::Result result;
  result.now = state.now;
  result.result.operation = operation;
  result.result.status = OpStatus::kNotConnected;
  result.result.reason = "the operation never reached the executor";
  result.never_ran = true;
  result.concluded = true;
  state.multicast(result);
}

/// Sends the recurring operations again that this node's executor has lost before their first
/// result. Giving one up would erase the resource's record, and with it the end of a migration.
void resend_lost_monitors(const OperationContext& state) {
  const ExecutorLink& link = state.executors.local;
  const auto& flights = state.operations.in_flight;
  for (const auto& [key, flight] : flights) {
    const Operation& operation = flight.operation;
    if (operation.node_id != node_id(state.self()) || link.keys.contains(key)) continue;
    if (!is_recurring(operation) || is_connection(operation)) continue;
    // A later order may have been meant to end it.
    const auto is_beside = [&](const auto& other) {
      return other.second.operation.node_id == operation.node_id &&
             other.second.operation.resource == operation.resource &&
             !is_recurring(other.second.operation);
    };
    const auto is_cancel = [&](const auto& each) {
      return each.second.resource == operation.resource;
    };
    if (!is_recorded_as_pending(state.replica, operation) ||
        std::ranges::any_of(flights, is_beside) || std::ranges::any_of(link.cancelled, is_cancel))
      continue;
    effect::Execute order{operation, {}};
    std::erase_if(order.operation.parameters,
                  [](const auto& each) { return each.first == model::kKeptTiesParameter; });
    to_executor(state, std::move(order));
  }
}

/// Operations that are recorded as begun and that neither the group nor the executor knows: the
/// group gave them up with this node's controller.
void reconcile_pending(const OperationContext& state) {
  const xml::Element record = recorded_resources(state.replica, node_id(state.self()));
  if (!record) return;
  for (const xml::Element resource : record.children("lrm_resource")) {
    for (const xml::Element entry : resource.children("lrm_rsc_op")) {
      Operation operation;
      operation.transition_key = entry.attribute_or("transition-key", "");
      const bool once = entry.attribute_or("interval", "0") == "0";
      if (!once || !is_pending(entry) ||
          state.executors.local.keys.contains(operation.transition_key) ||
          state.operations.in_flight.contains(operation.transition_key)) {
        continue;
      }
      operation.resource = resource.id();
      operation.task = entry.attribute_or("operation", "");
      operation.key = entry.attribute_or("operation_key", "");
      operation.node = node_name(state.replica, state.self());
      operation.node_id = node_id(state.self());
      give_up(state, operation);
    }
  }
}

/// Somebody has started it by hand, or it has come back by itself after a failure.
bool only_monitor_shows_it_running(xml::Element record) {
  if (!is_recorded_as_active(record)) return false;
  const xml::Document without = xml::Document::copy_of(record);
  std::vector<xml::Element> monitors;
  for (const xml::Element entry : without.root().children("lrm_rsc_op")) {
    if (is_pending(entry) && entry.attribute("interval") == "0") return false;
    if (entry.id() == entry.attribute("operation_key") && entry.attribute("interval") != "0") {
      monitors.push_back(entry);
    }
  }
  for (xml::Element entry : monitors) entry.remove();
  return !is_recorded_as_active(without.root());
}

/// The executor repeats a monitor that this group has not ordered, for a resource that is on record
/// as stopped. Another partition with quorum has started it, and its records were lost.
bool was_started_unseen(xml::Element record, const ExecutorLink::Recurring& recurring) {
  const std::string key = operation_key(recurring.resource, recurring.task, recurring.interval);
  const xml::Element entry = record.first_child("lrm_rsc_op", key);
  return !may_be_running(record) && (!entry || was_overtaken(record, entry));
}

/// What is on record of resources that whoever did their operations does not know any more is from
/// before it was started anew: it has to be found out again.
void forget_unknown(const OperationContext& state, const ExecutorLink& link) {
  const xml::Element record = recorded_resources(state.replica, id_of(state.self(), link));
  if (!record) return;
  for (const xml::Element resource : record.children("lrm_resource")) {
    const std::string id(resource.id());
    const bool known = link.remote.empty()
                           ? !is_connection(resource) || state.executors.connections.contains(id)
                           : link.resources.contains(id);
    if (!known) request_probe(state, link.remote, id);
  }
}

/// A remote node that has restarted while it was shown as connected may have been fenced by another
/// partition. Nothing has erased its attributes then, so plans would not unfence it.
void forget_unfencing_after_restart(const OperationContext& state, const ExecutorLink& link) {
  const xml::Element node = node_state(state.replica, link.remote);
  if (!link.resources.empty() || !node || node.attribute("in_ccm") != "true") return;
  AttributeRequest deletion;
  deletion.name = "#node-unfenced";
  deletion.node = link.remote;
  deletion.is_remote = true;
  const auto values = state.attributes.table.values_of(link.remote);
  if (std::ranges::find(values, deletion.name, &message::AttributeValue::name) == values.end())
    return;
  queue_attribute_change(state, std::move(deletion));
}

/// Another partition may order a monitor on a remote node for a resource that has been stopped. No
/// plan of this group cancels that monitor, so it ends when it reports a failure. To cancel it
/// sooner would make two partitions take turns in replacing each other's monitors.
void cancel_failed_foreign_monitor(const OperationContext& state, const OperationResult& result) {
  const Operation& operation = result.operation;
  const auto link = state.executors.remote.find(operation.node);
  if (link == state.executors.remote.end() || !is_recurring(operation) || !is_failure(result))
    return;
  const ExecutorLink::Recurring recurring{operation.resource, operation.task, operation.interval};
  if (!link->second.recurring.contains(recurring)) cancel_recurring(state, link->second, recurring);
}

/// A new connection cancels the monitors that it finds, and its transition may order one again
/// before the cancellation is answered. That answer must not make this node forget the new one.
bool has_successor(const OperationContext& state, const ExecutorLink& link,
                   const ExecutorLink::Recurring& recurring) {
  const auto is_cancel = [&](const auto& entry) { return entry.second == recurring; };
  if (link.remote.empty() || std::ranges::none_of(link.cancelled, is_cancel)) return false;
  const std::string key = operation_key(recurring.resource, recurring.task, recurring.interval);
  return std::ranges::any_of(state.operations.in_flight, [&](const auto& entry) {
    const Operation& operation = entry.second.operation;
    return operation.node == link.remote && operation.key == key && link.keys.contains(entry.first);
  });
}

/// Keeps `ExecutorLink::disturbed`. To be called before the link forgets the operation.
void note_disturbance(ExecutorLink& link, const OperationResult& result) {
  const Operation& operation = result.operation;
  if (link.remote.empty() || is_notification(operation)) return;
  if (result.status != OpStatus::kCancelled) {
    const auto mark = link.disturbed.find(operation.resource);
    // The first result of a delayed monitor does not come from its agent.
    const bool is_delayed = is_recurring(operation) && operation.start_delay > Milliseconds::zero();
    if (mark != link.disturbed.end() && link.keys.contains(operation.transition_key) &&
        !mark->second.contains(operation.transition_key) && !is_delayed) {
      link.disturbed.erase(mark);
    }
    return;
  }
  const ExecutorLink::Recurring recurring{operation.resource, operation.task, operation.interval};
  const auto is_cancel = [&](const auto& entry) { return entry.second == recurring; };
  if (link.recurring.contains(recurring) && std::ranges::none_of(link.cancelled, is_cancel))
    link.disturbed[operation.resource] = link.keys;
}

const std::string& remote_of(const Effect& order) {
  static const std::string kOwn;
  if (const auto* execute = std::get_if<effect::Execute>(&order)) return execute->remote;
  if (const auto* cancel = std::get_if<effect::CancelOperation>(&order)) return cancel->remote;
  if (const auto* forget = std::get_if<effect::ForgetResource>(&order)) return forget->remote;
  return kOwn;
}

/// The link to the executor of that node; null where this node does not hold its connection.
ExecutorLink* link_to(const OperationContext& state, const std::string& remote) {
  if (remote.empty()) return &state.executors.local;
  const auto found = state.executors.remote.find(remote);
  return found == state.executors.remote.end() ? nullptr : &found->second;
}

/// There is no connection: what was to be done is not done, what was to end has ended.
void answer_for_nobody(const OperationContext& state, const Effect& order) {
  if (const auto* execute = std::get_if<effect::Execute>(&order)) {
    give_up(state, execute->operation);
  } else if (const auto* cancel = std::get_if<effect::CancelOperation>(&order)) {
    ExecutorLink gone;
    gone.remote = cancel->remote;
    tell_ended(state, gone, {cancel->resource, cancel->task, cancel->interval},
               cancel->transition_key);
  }
}

/// The executor of this node says what it has. Connections are not its business.
void take_over(const OperationContext& state, const event::ExecutorConnected& event) {
  std::set<std::string> keys;
  state.executors.local.inherited.clear();
  for (const event::ExecutorConnected::Running& running : event.running) {
    keys.insert(running.transition_key);
    if (running.interval == Milliseconds::zero())
      state.executors.local.inherited.insert(running.transition_key);
  }
  for (const event::OperationFinished& held : event.held) {
    keys.insert(held.result.operation.transition_key);
  }
  for (const auto& [key, flight] : state.operations.in_flight) {
    if (state.executors.local.keys.contains(key) && is_connection(flight.operation))
      keys.insert(key);
  }
  state.executors.local.unanswered = keys;
  state.executors.local.keys = std::move(keys);
  std::erase_if(state.executors.local.recurring, [&](const ExecutorLink::Recurring& recurring) {
    return !state.executors.connections.contains(recurring.resource);
  });
}

/// The controller numbers the operations of connections itself, and starts again from 1 when it is
/// restarted. Plans order a record by these numbers, so they must not fall.
void number_after_record(const Replica& replica, OperationResult& result) {
  const Operation& operation = result.operation;
  if (!is_connection(operation)) return;
  const xml::Element record = recorded_resource(replica, operation.node_id, operation.resource);
  if (!record) return;
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    const int recorded = base::parse_integer<int>(entry.attribute_or("call-id", "")).value_or(0);
    if (recorded < std::numeric_limits<int>::max())
      result.call_id = std::max(result.call_id, recorded + 1);
  }
}

}  // namespace

void request_probe(const OperationContext& state, const std::string& remote,
                   const std::string& resource) {
  message::Resource order;
  order.now = state.now;
  order.request.task =
      remote.empty() ? ResourceRequest::Task::kForget : ResourceRequest::Task::kDoubt;
  order.request.node = remote.empty() ? node_name(state.replica, state.self()) : remote;
  order.request.resource = resource;
  order.request.cib_only = true;
  state.multicast(order);
}

void doubt_if_only_monitored(const OperationContext& state, const Operation& operation) {
  if (!is_recurring(operation) || operation.node_id != node_id(state.self())) return;
  const xml::Element record =
      recorded_resource(state.replica, operation.node_id, operation.resource);
  if (!record || was_doubted(record) || is_connection(record) || !is_recorded_as_active(record))
    return;
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (entry.attribute_or("interval", "0") == "0") return;
  }
  request_doubt_of(state, record);
}

void cancel_recurring_of(const OperationContext& state, const Operation& operation) {
  const ExecutorLink* link = link_to(state, remote_node_of(state.replica, operation.node));
  if (link == nullptr) return;
  for (const ExecutorLink::Recurring& recurring : link->recurring) {
    if (recurring.resource == operation.resource) cancel_recurring(state, *link, recurring);
  }
}

void cancel_unrecorded_recurring_of(const OperationContext& state, const Operation& operation) {
  const ExecutorLink* link = link_to(state, remote_node_of(state.replica, operation.node));
  if (link == nullptr) return;
  for (const ExecutorLink::Recurring& recurring : link->recurring) {
    if (recurring.resource != operation.resource) continue;
    const xml::Element record =
        recorded_resource(state.replica, operation.node_id, operation.resource);
    const std::string key = operation_key(recurring.resource, recurring.task, recurring.interval);
    // A monitor that was ordered before a doubt may be on record again, for a resource that is
    // gone.
    if (!record || was_doubted(record) || !record.first_child("lrm_rsc_op", key))
      cancel_recurring(state, *link, recurring);
  }
}

void renew_remote_monitors(const OperationContext& state, const std::string& remote) {
  const ExecutorLink& link = *link_to(state, remote);
  for (const ExecutorLink::Recurring& recurring : link.recurring) {
    const xml::Element record = recorded_resource(state.replica, remote, recurring.resource);
    if (record &&
        (only_monitor_shows_it_running(record) || was_started_unseen(record, recurring))) {
      request_probe(state, remote, recurring.resource);
    }
    cancel_recurring(state, link, recurring);
  }
}

void reprobe_disturbed(const OperationContext& state) {
  for (auto& [remote, link] : state.executors.remote) {
    for (const auto& mark : std::exchange(link.disturbed, {})) {
      const std::string& resource = mark.first;
      const auto is_under_way = [&](const auto& entry) {
        const Operation& operation = entry.second.operation;
        return operation.node == link.remote && operation.resource == resource &&
               !is_recurring(operation) && !is_notification(operation) &&
               !mark.second.contains(entry.first);
      };
      const xml::Element record = recorded_resource(state.replica, remote, resource);
      // A later operation of this group runs after that of the other partition, and tells the
      // state.
      if (!record || !is_recorded_as_active(record) ||
          std::ranges::any_of(state.operations.in_flight, is_under_way)) {
        continue;
      }
      request_probe(state, remote, resource);
      state.operations.requested_probes.emplace(remote, resource);
      state.report(report::PlanNeeded{Urgency::kHard});
    }
  }
}

void on_executor_connected(const OperationContext& state, const event::ExecutorConnected& event) {
  if (!event.remote.empty()) {
    state.executors.remote[event.remote] = {};
    state.executors.remote[event.remote].remote = event.remote;
  }
  ExecutorLink& link = *link_to(state, event.remote);
  link.connected = true;
  link.resources = {event.resources.begin(), event.resources.end()};
  if (event.remote.empty()) {
    take_over(state, event);
  } else {
    forget_unfencing_after_restart(state, link);
  }
  for (const event::ExecutorConnected::Running& running : event.running) {
    if (running.interval <= Milliseconds::zero()) continue;
    link.recurring.insert({running.resource, running.task, running.interval});
  }
  std::vector<Effect> waiting;
  waiting.swap(link.waiting);
  if (!event.remote.empty()) renew_remote_monitors(state, event.remote);
  for (Effect& order : waiting) to_executor(state, std::move(order));
  for (const event::OperationFinished& held : event.held) on_operation_finished(state, held);
  reconcile_operations(state);
}

void on_executor_lost(const OperationContext& state, const event::ExecutorLost& event) {
  if (event.remote.empty()) {
    state.executors.local.connected = false;
    return;
  }
  const auto lost = state.executors.remote.extract(event.remote);
  std::erase_if(state.executors.unsaved,
                [&](const auto& entry) { return entry.second.remote == event.remote; });
  tell_ended_pins(state);
  if (state.agreement.phase == Agreement::Phase::kAlone) return;
  if (!lost.empty()) {
    const ExecutorLink& link = lost.mapped();
    for (const auto& [key, recurring] : link.cancelled) tell_ended(state, link, recurring, key);
  }
  for (const auto& [key, flight] : state.operations.in_flight) {
    const Operation& operation = flight.operation;
    if (flight.target == state.self() && operation.node == event.remote) give_up(state, operation);
  }
}

void on_operation_finished(const OperationContext& state, const event::OperationFinished& event) {
  message::Result result;
  result.now = state.now;
  result.receipt = event.receipt;
  result.result = excused_by_maintenance(state.replica, state.operations, event.result);
  if (result.result.operation.node.empty()) {
    result.result.operation.node = node_name(state.replica, state.self());
    result.result.operation.node_id = node_id(state.self());
  }
  number_after_record(state.replica, result.result);
  result.result = dated_after_migrations(state, std::move(result.result));
  if (state.agreement.phase == Agreement::Phase::kAlone) {
    state.executors.local.unsent.push_back(std::move(result));
  } else {
    state.multicast(result);
  }
  cancel_failed_foreign_monitor(state, event.result);
}

void to_executor(const OperationContext& state, Effect order) {
  ExecutorLink* const link = link_to(state, remote_of(order));
  if (link == nullptr) {
    answer_for_nobody(state, order);
    return;
  }
  if (const auto* execute = std::get_if<effect::Execute>(&order)) {
    const Operation& operation = execute->operation;
    link->keys.insert(operation.transition_key);
    if (interlock::level_of(operation) != interlock::Level::kNone)
      link->unanswered.insert(operation.transition_key);
    link->resources.insert(operation.resource);
    if (is_connection(operation)) {
      state.executors.connections.insert(operation.resource);
    } else if (execute->remote.empty()) {
      state.executors.connections.erase(operation.resource);
    }
    if (is_recurring(operation)) {
      link->recurring.insert({operation.resource, operation.task, operation.interval});
    }
  } else if (const auto* cancel = std::get_if<effect::CancelOperation>(&order)) {
    link->cancelled[cancel->transition_key] = {cancel->resource, cancel->task, cancel->interval};
  } else if (const auto* forget = std::get_if<effect::ForgetResource>(&order)) {
    std::erase_if(link->recurring, [&](const ExecutorLink::Recurring& recurring) {
      return recurring.resource == forget->resource;
    });
  }
  if (link->connected) {
    state.out.push_back(std::move(order));
  } else {
    link->waiting.push_back(std::move(order));
  }
}

void operation_left_executor(const OperationContext& state, const OperationResult& result) {
  const Operation& operation = result.operation;
  ExecutorLink* const link = link_to(state, remote_node_of(state.replica, operation.node));
  if (link == nullptr) return;
  note_disturbance(*link, result);
  link->keys.erase(operation.transition_key);
  link->inherited.erase(operation.transition_key);
  const ExecutorLink::Recurring recurring{operation.resource, operation.task, operation.interval};
  if (result.status == OpStatus::kCancelled && !has_successor(state, *link, recurring)) {
    link->recurring.erase(recurring);
  }
  link->cancelled.erase(operation.transition_key);
}

bool runs_unknown_operations(const OperationContext& state) {
  return std::ranges::any_of(state.executors.local.inherited, [&](const std::string& key) {
    return !state.operations.in_flight.contains(key);
  });
}

void reconcile_operations(const OperationContext& state) {
  if (!state.executors.local.connected || !state.agreement.synchronized()) return;
  const auto self = state.members.peers.find(state.self());
  if (self == state.members.peers.end() || self->second.state != Peer::State::kMember) return;
  tell_ended_pins(state);
  resend_lost_monitors(state);
  reconcile_recurring(state, state.executors.local);
  forget_unknown(state, state.executors.local);
  for (const auto& [name, link] : state.executors.remote) {
    reconcile_recurring(state, link);
    forget_unknown(state, link);
  }
  for (const auto& [key, flight] : state.operations.in_flight) {
    if (flight.target != state.self() || state.executors.unsaved.contains(key)) continue;
    const ExecutorLink* link = link_to(state, remote_node_of(state.replica, flight.operation.node));
    if (link == nullptr || !link->keys.contains(key)) give_up(state, flight.operation);
  }
  reconcile_pending(state);
}

}  // namespace systole::crmd
