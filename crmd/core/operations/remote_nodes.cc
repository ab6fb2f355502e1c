#include "crmd/core/operations/remote_nodes.h"

#include <algorithm>

#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/cib/sections.h"

namespace systole::crmd {
namespace {

/// A connection resource of the configuration has the node's name; a guest's is made by the plan.
bool has_connection_resource(xml::Element element, std::string_view name) {
  for (const xml::Element child : element.children()) {
    if (child.is("primitive")) {
      if (child.id() == name && child.attribute_or("type", "") == "remote") return true;
    } else if (has_connection_resource(child, name)) {
      return true;
    }
  }
  return false;
}

bool is_connection_agent(std::string_view standard, std::string_view provider,
                         std::string_view type) {
  return standard == "ocf" && provider == "pacemaker" && type == "remote";
}

/// Whether another node than the operation's has the connection: it was moved there.
bool is_held_elsewhere(const Replica& replica, const Members& members, const Operation& operation) {
  for (const auto& [node, peer] : members.peers) {
    const std::string id = node_id(node);
    if (id == operation.node_id) continue;
    const xml::Element record = recorded_resource(replica, id, operation.resource);
    if (record && is_recorded_as_active(record)) return true;
  }
  return false;
}

/// What the record says of an operation, as far as it takes to find it again.
Operation recorded_operation(xml::Element resource, xml::Element entry, const std::string& node) {
  Operation out;
  out.transition_key = entry.attribute_or("transition-key", "");
  out.key = entry.attribute_or("operation_key", "");
  out.resource = resource.id();
  out.standard = resource.attribute_or("class", "");
  out.provider = resource.attribute_or("provider", "");
  out.type = resource.attribute_or("type", "");
  out.task = entry.attribute_or("operation", "");
  out.interval = Milliseconds(
      base::parse_integer<std::int64_t>(entry.attribute_or("interval", "0")).value_or(0));
  out.node = node;
  out.node_id = node;
  return out;
}

bool has_doubts(const Replica& replica, const std::string& name) {
  const xml::Element resources = recorded_resources(replica, name);
  if (!resources) return false;
  for (const xml::Element resource : resources.children("lrm_resource")) {
    if (was_doubted(resource)) return true;
  }
  return false;
}

xml::Document node_state_update(const std::string& name, const char* in_ccm, const char* fenced) {
  xml::Document status = xml::Document::create("status");
  xml::Element entry = status.root().append("node_state");
  entry.set_attribute("id", name);
  entry.set_attribute("uname", name);
  entry.set_attribute("remote_node", "true");
  if (in_ccm != nullptr) entry.set_attribute("in_ccm", in_ccm);
  if (fenced != nullptr) entry.set_attribute("node_fenced", fenced);
  entry.set_attribute("crm-debug-origin", "remote_nodes");
  return status;
}

void write_node_state(const OperationContext& state, const std::string& name, const char* in_ccm,
                      const char* fenced, Cause cause) {
  modify_status(state, node_state_update(name, in_ccm, fenced), cause);
}

void fail_lost_migration(const OperationContext& state, const message::OperationLost& message) {
  OperationResult failed;
  failed.operation = message.operation;
  const xml::Element record =
      recorded_resource(state.replica, failed.operation.node_id, failed.operation.resource);
  const xml::Element entry = record.first_child("lrm_rsc_op", history_id(failed.operation));
  if (!entry) return;
  for (const char* side : {"migrate_source", "migrate_target"}) {
    failed.operation.parameters.emplace_back(base::cat("CRM_meta_", side),
                                             entry.attribute_or(side, ""));
  }
  failed.rc = 1;
  failed.reason = "the connection was lost during migrate_to";
  failed.last_rc_change = wall_seconds(message.now);
  record_result(state, failed, Cause::kOutside);
}

/// `own_records` are those of the remote node in the status that this node has given up.
void reprobe_outdated_records(const OperationContext& state, const std::string& name,
                              xml::Element own_records) {
  for (const xml::Element own : own_records.children("lrm_resource")) {
    const std::string resource(own.id());
    const xml::Element record = recorded_resource(state.replica, name, resource);
    const bool is_busy = std::ranges::any_of(state.operations.in_flight, [&](const auto& entry) {
      const Operation& operation = entry.second.operation;
      return operation.node == name && operation.resource == resource;
    });
    const bool is_open = was_doubted(own) && !has_result(own);
    if (record && !is_busy && (is_open || is_ahead_of(own, record)))
      request_probe(state, name, resource);
  }
}

}  // namespace

bool remote_node_fenced(const OperationContext& state, const message::Fenced& message,
                        bool awaited) {
  const std::string& name = message.target;
  if (remote_incarnation(state.operations, name) != message.incarnation) return false;
  if (!quotable(name)) return true;
  const std::string path = node_state_path(name);
  const xml::Element resources =
      cib::find_section(state.replica.document.root(), *cib::section_named("resources"));
  const bool connected = resources && has_connection_resource(resources, name);
  // Without a record, a configured node counts as never seen, and every plan would fence it again.
  if (!node_state(state.replica, name) && !connected) return true;
  // A guest is fenced by the plan alone.
  const bool expected = !connected || awaited;
  const Cause cause = expected ? Cause::kExpected : Cause::kOutside;
  // The plan has held back what waited for a probe there.
  if (has_doubts(state.replica, name)) state.report(report::PlanNeeded{Urgency::kAfterwards});
  delete_path(state, path + "/lrm", cause);
  state.operations.running.erase(name);
  delete_path(state, path + "/transient_attributes", cause);
  state.attributes.table.erase_node(name);
  write_node_state(state, name, "false", connected ? "1" : nullptr, cause);
  return true;
}

std::string remote_incarnation(const Operations& operations, const std::string& name) {
  const auto found = operations.remote_incarnations.find(name);
  return found == operations.remote_incarnations.end() ? std::string() : found->second;
}

void remote_node_answered(const OperationContext& state, const Operation& operation) {
  const std::string name = remote_node_of(state.replica, operation.node);
  if (name.empty()) return;
  const xml::Element entry = node_state(state.replica, name);
  if (!entry || entry.attribute_or("in_ccm", "") == "true") return;
  // A fencing erases the record of what was begun before it.
  if (!is_recorded_as_pending(state.replica, operation)) return;
  write_node_state(state, name, "true", "0", Cause::kExpected);
}

bool is_connection(const Operation& operation) {
  return is_connection_agent(operation.standard, operation.provider, operation.type);
}

bool is_connection(xml::Element lrm_resource) {
  return is_connection_agent(lrm_resource.attribute_or("class", ""),
                             lrm_resource.attribute_or("provider", ""),
                             lrm_resource.attribute_or("type", ""));
}

bool is_connection(const model::GraphResource& resource) {
  return is_connection_agent(resource.standard, resource.provider, resource.type);
}

void connection_changed(const OperationContext& state, const Operation& operation) {
  const std::string& name = operation.resource;
  if (operation.task == "start" || operation.task == "migrate_from") {
    const xml::Element known = node_state(state.replica, name);
    const bool was_there = known && known.attribute_or("in_ccm", "") == "true";
    write_node_state(state, name, "true", "0", Cause::kExpected);
    state.operations.remote_incarnations[name] = operation.transition_key;
    state.operations.remote_boots[name] = state.now.steady;
    // The plan that connected it may have had no use for a node that was still to come. It goes on:
    // one that connects again for as long as a fencing takes would be followed by its like.
    if (!was_there) state.report(report::PlanNeeded{Urgency::kAfterwards});
  } else if (operation.task == "stop" &&
             !is_held_elsewhere(state.replica, state.members, operation) && quotable(name)) {
    delete_path(state, base::cat(node_state_path(name), "/transient_attributes"), Cause::kExpected);
    state.attributes.table.erase_node(name);
    write_node_state(state, name, "false", nullptr, Cause::kExpected);
  }
}

void show_connections_of(const OperationContext& state, NodeNumber holder) {
  const xml::Element resources = recorded_resources(state.replica, node_id(holder));
  if (!resources) return;
  std::vector<std::string> names;
  for (const xml::Element record : resources.children("lrm_resource")) {
    if (is_connection(record) && is_recorded_as_active(record)) names.emplace_back(record.id());
  }
  for (const std::string& name : names) {
    // A fencing may have come after that connection, whose monitor then fails.
    const xml::Element known = node_state(state.replica, name);
    if (known && known.attribute_or("node_fenced", "0") != "0") continue;
    write_node_state(state, name, "true", "0", Cause::kOutside);
  }
}

void report_remote_resources(const OperationContext& state, xml::Element old_cib) {
  const xml::Element old_status = old_cib.first_child("status");
  if (!old_status) return;
  for (const xml::Element node : old_status.children("node_state")) {
    const std::string name(node.id());
    const xml::Element history = node.first_child("lrm");
    const xml::Element records = history ? history.first_child("lrm_resources") : history;
    if (node.attribute("remote_node") != "true" || !records) continue;
    if (node_state(state.replica, name)) {
      reprobe_outdated_records(state, name, records);
      continue;
    }
    const xml::Document status = node_state_update(name, "false", nullptr);
    xml::Element lrm = status.root().first_child().append("lrm");
    lrm.set_attribute("id", name);
    const xml::Element doubts = lrm.append("lrm_resources");
    for (const xml::Element record : records.children("lrm_resource")) {
      if (may_be_running(record)) append_doubt(doubts, record);
    }
    if (doubts.first_child()) request_status_change(state, status);
  }
}

OperationResult excused_by_maintenance(const Replica& replica, const Operations& operations,
                                       OperationResult result) {
  Operation& operation = result.operation;
  const bool watches = is_recurring(operation) || operation.task == "asyncmon";
  if (!watches || result.status != OpStatus::kError || !is_connection(operation)) return result;
  for (const auto& [key, flight] : operations.in_flight) {
    // What a transition waits for gets its own answer; and while the node is probed, the record
    // does not say what runs there.
    if (key == operation.transition_key || flight.operation.node == operation.resource) {
      return result;
    }
  }
  const xml::Element node = node_state(replica, operation.resource);
  if (!node || node.attribute_or("node_in_maintenance", "") != "1") return result;
  operation.task = "stop";
  operation.interval = Milliseconds::zero();
  operation.key = operation_key(operation.resource, operation.task, operation.interval);
  result.rc = 0;
  result.status = OpStatus::kDone;
  result.reason.clear();
  return result;
}

std::vector<Operation> lost_operations(const Replica& replica, const Operations& operations) {
  std::vector<Operation> lost;
  for (const std::string& node : remote_nodes(replica)) {
    const xml::Element resources = recorded_resources(replica, node);
    if (!resources) continue;
    for (const xml::Element resource : resources.children("lrm_resource")) {
      for (const xml::Element entry : resource.children("lrm_rsc_op")) {
        const Operation operation = recorded_operation(resource, entry, node);
        if (!is_pending(entry) || !quotable(resource.id()) ||
            operations.in_flight.contains(operation.transition_key)) {
          continue;
        }
        lost.push_back(operation);
      }
    }
  }
  return lost;
}

void on_operation_lost(const OperationContext& state, const message::OperationLost& message) {
  const Operation& operation = message.operation;
  if (!state.operations.in_flight.contains(operation.transition_key) &&
      is_recorded_as_pending(state.replica, operation)) {
    // The resource may have arrived on the target, and only this entry names that.
    if (operation.task == "migrate_to") {
      fail_lost_migration(state, message);
    } else {
      forget_operation(state, operation);
    }
    if (operation.task != "monitor") {
      OperationResult unknown;
      unknown.operation = operation;
      unknown.operation.task = "asyncmon";
      unknown.operation.key = operation_key(operation.resource, "asyncmon", Milliseconds::zero());
      unknown.rc = 1;
      unknown.reason = base::cat("the connection was lost during ", operation.task);
      unknown.last_rc_change = wall_seconds(message.now);
      record_result(state, unknown, Cause::kOutside);
    }
  }
  state.report(report::OperationRefused{operation.transition_key});
}

}  // namespace systole::crmd
