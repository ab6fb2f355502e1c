#include "crmd/core/operations/old_levels/migration_guards.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/migration_targets.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/operations/stream_positions.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// The name of a node, and a resource that may have arrived there.
using Arrival = std::pair<std::string, std::string>;

/// Whether an operation on the target was ordered after the migrate_to, and has ended.
bool is_followed(xml::Element migrate_to, xml::Element target_record) {
  const std::optional<std::uint64_t> position = recorded_position(migrate_to);
  if (!position || is_pending(migrate_to)) return false;
  for (const xml::Element entry : target_record.children("lrm_rsc_op")) {
    if (!is_pending(entry) && recorded_position(entry) > position) return true;
  }
  return false;
}

/// Adds the targets of the record's migrations whose own records deny that the resource is there.
void add_arrivals(const OperationContext& state, xml::Element record, std::set<Arrival>& arrivals) {
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (entry.attribute("operation") != "migrate_to") continue;
    const std::string target(entry.attribute_or("migrate_target", ""));
    const xml::Element there =
        recorded_resource(state.replica, attribute_node_id(state.replica, target), record.id());
    if (!there || may_be_running(there)) continue;
    if (state.agreement.level >= 4 && is_followed(entry, there)) continue;
    arrivals.emplace(target, record.id());
  }
}

std::set<Arrival> arrivals_from(const OperationContext& state, const std::string& node) {
  std::set<Arrival> arrivals;
  const xml::Element resources = recorded_resources(state.replica, node);
  if (!resources) return arrivals;
  for (const xml::Element record : resources.children("lrm_resource")) {
    add_arrivals(state, record, arrivals);
  }
  return arrivals;
}

/// Whether the resource has started on the source since its last migrate_to. Entries from below
/// level 4 have no positions, so only this shows that their migration is over.
bool has_returned(xml::Element origin) {
  std::int64_t left = 0;
  std::int64_t arrived = 0;
  for (const xml::Element entry : origin.children("lrm_rsc_op")) {
    const std::string_view task = entry.attribute_or("operation", "");
    if (task == "migrate_to") left = call_of(entry);
    if (task == "start" || task == "migrate_from") arrived = std::max(arrived, call_of(entry));
  }
  return left > 0 && arrived > left;
}

/// Whether the target has ended the migrate_from of the source's last migration. Its record is then
/// newer than that migration, even if the entries have no positions.
bool was_completed(xml::Element origin, xml::Element target_record) {
  const std::string id(origin.id());
  const xml::Element departure =
      origin.first_child("lrm_rsc_op", operation_key(id, "migrate_to", Milliseconds::zero()));
  const xml::Element arrival = target_record.first_child(
      "lrm_rsc_op", operation_key(id, "migrate_from", Milliseconds::zero()));
  // An operation without a call number has never reached its agent.
  if (!departure || !arrival || is_pending(departure) || is_pending(arrival) ||
      call_of(arrival) <= 0) {
    return false;
  }
  if (departure.attribute("migrate_source") != arrival.attribute("migrate_source") ||
      departure.attribute("migrate_target") != arrival.attribute("migrate_target")) {
    return false;
  }
  const auto left = parse_transition_key(departure.attribute_or("transition-key", ""));
  const auto arrived = parse_transition_key(arrival.attribute_or("transition-key", ""));
  return left && arrived && left->uuid == arrived->uuid && left->transition >= 0 &&
         left->transition <= arrived->transition;
}

/// Whether the last operation in this node's record is a stop that was ordered after the end of the
/// migrate_to. Entries from below level 4 have no positions, and their times prove no order.
bool was_stopped_afterwards(const Operations& operations, xml::Element origin,
                            xml::Element own_record) {
  const std::string id(own_record.id());
  const auto noted = operations.stops_after_arrival.find(id);
  if (noted == operations.stops_after_arrival.end()) return false;
  const xml::Element migrate_to =
      origin.first_child("lrm_rsc_op", operation_key(id, "migrate_to", Milliseconds::zero()));
  const xml::Element last = own_record.first_child("lrm_rsc_op", base::cat(id, "_last_0"));
  return migrate_to && last && migrate_to.attribute("transition-key") == noted->second.migration &&
         last.attribute("transition-key") == noted->second.stop;
}

/// The node's records of the resources that a migration may have left there.
std::vector<xml::Element> unfinished_arrivals(const Replica& replica, NodeNumber node) {
  std::vector<xml::Element> records;
  const std::string name = node_name(replica, node);
  const xml::Element resources = recorded_resources(replica, attribute_node_id(replica, name));
  if (!resources) return records;
  for (const xml::Element record : resources.children("lrm_resource")) {
    const auto source = record.attribute(kMigrationSource);
    const xml::Element origin =
        source ? recorded_resource(replica, *source, record.id()) : xml::Element();
    if (!origin || !may_be_running(origin)) continue;
    for (const xml::Element entry : origin.children("lrm_rsc_op")) {
      const bool leads_here =
          entry.attribute("operation") == "migrate_to" && entry.attribute("migrate_target") == name;
      if (!leads_here || is_followed(entry, record)) continue;
      records.push_back(record);
      break;
    }
  }
  return records;
}

void request_erasure(const OperationContext& state, const Arrival& arrival) {
  reprobe_on(state, arrival.first, arrival.second);
}

void reprobe_target_stopped_early(const OperationContext& state, xml::Element record) {
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (entry.attribute("operation") != "migrate_to" || entry.attribute("rc-code") == "0") continue;
    const std::string target(entry.attribute_or("migrate_target", ""));
    const xml::Element there =
        recorded_resource(state.replica, attribute_node_id(state.replica, target), record.id());
    if (!there || may_be_running(there) || !is_followed(entry, there)) continue;
    request_erasure(state, {target, std::string(record.id())});
    return;
  }
}

/// From `level` on, all members erase the records by themselves.
void reprobe(const OperationContext& state, const std::set<Arrival>& arrivals,
             base::ProtocolLevel level) {
  for (const Arrival& arrival : arrivals) {
    if (state.agreement.level < level) {
      request_erasure(state, arrival);
    } else {
      forget_resource(state, attribute_node_id(state.replica, arrival.first), arrival.second,
                      Cause::kOutside);
    }
  }
}

/// No plan probes a deleted resource, so the erasure of its record on the target would leave it
/// running there. Returns the doubts that make a plan stop it. Migrations of which it is not
/// certain that they are unfinished get none, because such a stop lacks the parameters.
xml::Document doubts_of_deleted_arrivals(const OperationContext& state, const std::string& node) {
  xml::Document status = xml::Document::create("status");
  const xml::Element configuration = state.replica.document.root().first_child("configuration");
  for (const auto& [target, resource] : arrivals_from(state, node)) {
    if (!speaks_for(state, target) || xml::find(configuration, "primitive", resource)) continue;
    const xml::Element origin = recorded_resource(state.replica, node, resource);
    if (!may_be_running(origin) || has_returned(origin) || is_connection(origin)) continue;
    const std::string id = attribute_node_id(state.replica, target);
    const xml::Element record = recorded_resource(state.replica, id, resource);
    if (was_completed(origin, record)) continue;
    const xml::Element known = node_state(state.replica, id);
    if (known.attribute("in_ccm") != "true" || known.attribute("crmd") == "offline") continue;
    xml::Element entry = status.root().first_child("node_state", id);
    if (!entry) {
      entry = status.root().append("node_state");
      entry.set_attribute("id", id);
      xml::Element lrm = entry.append("lrm");
      lrm.set_attribute("id", id);
      lrm.append("lrm_resources");
    }
    append_doubt(entry.first_child("lrm").first_child("lrm_resources"), record);
  }
  return status;
}

}  // namespace

bool is_target_of_unfinished_migration(const Replica& replica, NodeNumber node) {
  return !unfinished_arrivals(replica, node).empty();
}

void note_stop_after_arrival(const OperationContext& state, const Operation& operation) {
  if (has_interlock(state.agreement)) return;
  if (operation.task != "stop" || operation.node_id != node_id(state.self())) return;
  const xml::Element migrate_to = latest_migration_to(state.replica, operation);
  if (!migrate_to || is_pending(migrate_to) || recorded_position(migrate_to)) return;
  // On a remote node, the agent of a migrate_to that is recorded as failed may still run.
  const std::string source(migrate_to.attribute_or("migrate_source", ""));
  const bool from_remote = !remote_node_of(state.replica, source).empty();
  if (from_remote && migrate_to.attribute("rc-code") != "0") return;
  state.operations.stops_after_arrival[operation.resource] = {
      std::string(migrate_to.attribute_or("transition-key", "")), operation.transition_key};
}

void doubt_own_arrivals(const OperationContext& state) {
  if (has_interlock(state.agreement)) return;
  const xml::Document status = xml::Document::create("status");
  xml::Element lrm = append_node_state(state.replica, status.root(), state.self()).append("lrm");
  lrm.set_attribute("id", node_id(state.self()));
  const xml::Element doubts = lrm.append("lrm_resources");
  for (const xml::Element record : unfinished_arrivals(state.replica, state.self())) {
    const std::string_view source = record.attribute_or(kMigrationSource, "");
    const xml::Element origin = recorded_resource(state.replica, source, record.id());
    if (may_be_running(record) || is_connection(record) || has_returned(origin)) continue;
    if (was_completed(origin, record) || was_stopped_afterwards(state.operations, origin, record))
      continue;
    append_doubt(doubts, record);
    request_erasure(state, {node_name(state.replica, state.self()), std::string(record.id())});
  }
  if (doubts.first_child()) request_status_change(state, status);
}

void reprobe_targets_missing_from(const OperationContext& state, const std::string& node,
                                  std::string_view history) {
  if (has_interlock(state.agreement)) return;
  const xml::Element resources = recorded_resources(state.replica, node);
  if (!resources) return;
  std::set<Arrival> arrivals;
  for (const xml::Element record : resources.children("lrm_resource")) {
    for (const xml::Element entry : record.children("lrm_rsc_op")) {
      const bool is_kept = history.find(entry.attribute_or("transition-key", "")) != history.npos;
      if (entry.attribute("operation") == "migrate_to" && !is_kept && !is_connection(record)) {
        add_arrivals(state, record, arrivals);
      }
    }
  }
  for (const Arrival& arrival : arrivals) request_erasure(state, arrival);
}

void reprobe_forgotten_arrivals(const OperationContext& state, NodeNumber node) {
  if (has_interlock(state.agreement)) return;
  const xml::Element resources = recorded_resources(state.replica, node_id(node));
  if (!resources) return;
  const std::string name = node_name(state.replica, node);
  for (const xml::Element record : resources.children("lrm_resource")) {
    const auto source = record.attribute(kMigrationSource);
    if (!source || is_connection(record) || may_be_running(record)) continue;
    const xml::Element origin = recorded_resource(state.replica, *source, record.id());
    const std::string id = operation_key(record.id(), "migrate_to", Milliseconds::zero());
    if (!origin || !origin.first_child("lrm_rsc_op", id)) {
      request_erasure(state, {name, std::string(record.id())});
    }
  }
}

void reprobe_migration_targets(const OperationContext& state, const std::string& node) {
  if (has_interlock(state.agreement)) return;
  const xml::Document doubts = doubts_of_deleted_arrivals(state, node);
  reprobe(state, arrivals_from(state, node), 3);
  if (doubts.root().first_child()) request_status_change(state, doubts);
}

void reprobe_targets_stopped_early(const OperationContext& state, const std::string& remote,
                                   const std::string& resource) {
  if (has_interlock(state.agreement)) return;
  const xml::Element resources = recorded_resources(state.replica, remote);
  if (!resources || state.agreement.level < 4) return;
  if (!resource.empty()) {
    const xml::Element record = recorded_resource(state.replica, remote, resource);
    if (record) reprobe_target_stopped_early(state, record);
    return;
  }
  for (const xml::Element record : resources.children("lrm_resource")) {
    reprobe_target_stopped_early(state, record);
  }
}

void reprobe_targets_of_removed(const OperationContext& state, const std::string& node) {
  if (has_interlock(state.agreement)) return;
  const xml::Document doubts = doubts_of_deleted_arrivals(state, node);
  for (const Arrival& arrival : arrivals_from(state, node)) request_erasure(state, arrival);
  if (doubts.root().first_child()) request_status_change(state, doubts);
}

void reprobe_targets_of_refreshed(const OperationContext& state, const std::string& node,
                                  const std::string& resource) {
  if (has_interlock(state.agreement)) return;
  const xml::Element resources = recorded_resources(state.replica, node);
  if (!resources) return;
  std::set<Arrival> arrivals;
  for (const xml::Element record : resources.children("lrm_resource")) {
    // The migrate_to of a connection moves nothing.
    if (is_connection(record) || (!resource.empty() && record.id() != resource)) continue;
    add_arrivals(state, record, arrivals);
  }
  reprobe(state, arrivals, 4);
}

}  // namespace systole::crmd
