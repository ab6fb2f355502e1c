#include <algorithm>

#include "policy/status/build.h"
#include "policy/status/history_entry.h"
#include "policy/status/history_keys.h"
#include "policy/status/queries.h"
#include "policy/status/unsure_states.h"

namespace systole::policy {

namespace {

using model::HistoryOperation;
using model::Text;

std::optional<NodeId> recorded_node(const Status& status, Text name) {
  const auto found = status.node_by_name.find(name);
  if (found == status.node_by_name.end()) return std::nullopt;
  return found->second;
}

const model::HistoryResource* record_on(const Node& node, Text resource) {
  const model::NodeState* state = node.state;
  if (state == nullptr) return nullptr;
  const auto found = std::find_if(state->history.begin(), state->history.end(),
                                  [&](const auto& record) { return record.id == resource; });
  return found == state->history.end() ? nullptr : &*found;
}

/// What `node` recorded about the entry's resource, or null.
const model::HistoryResource* record_on(HistoryEntry& entry, NodeId node) {
  return record_on(entry.status.node(node), entry.record.id);
}

bool moves_resource(const HistoryOperation& op) {
  return op.operation == "start" || op.operation == "stop" || op.operation == "migrate_to" ||
         op.operation == "migrate_from";
}

bool finds_nothing(const HistoryOperation& op) {
  return finds_it_impossible(op) ||
         (op.operation == "monitor" && op.rc == rc::kNotRunning && op.status == op_status::kDone);
}

/// Whether `record` holds an operation newer than `than` that decides where the resource is.
/// `same_node`: both are of one node.
bool has_newer_move(const model::HistoryResource* record, const HistoryOperation& than,
                    bool same_node) {
  if (record == nullptr) return false;
  return std::any_of(record->operations.begin(), record->operations.end(), [&](const auto& op) {
    return moves_resource(op) && &op != &than && is_older(than, op, same_node);
  });
}

bool has_newer_state(const model::HistoryResource* record, const HistoryOperation& than,
                     bool same_node) {
  if (has_newer_move(record, than, same_node)) return true;
  if (record == nullptr) return false;
  return std::any_of(record->operations.begin(), record->operations.end(), [&](const auto& op) {
    return finds_nothing(op) && is_older(than, op, same_node);
  });
}

bool has_completed_operation(const model::HistoryResource* record) {
  if (record == nullptr) return false;
  return std::any_of(record->operations.begin(), record->operations.end(), [](const auto& op) {
    return op.status.value_or(op_status::kDone) != op_status::kPending;
  });
}

/// Such a record tells that the resource is active there, whatever the clocks say of a migration.
bool was_started_last(const model::HistoryResource* record) {
  if (record == nullptr) return false;
  return std::any_of(record->operations.begin(), record->operations.end(), [&](const auto& op) {
    return op.operation == "start" && op.status == op_status::kDone && op.rc == rc::kOk &&
           !has_newer_state(record, op, true);
  });
}

/// A resource is started on its source again only when the target is known to be without it.
bool was_started_again(const model::HistoryResource* source, const HistoryOperation& migrate_to) {
  return has_newer_move(source, migrate_to, true) && was_started_last(source);
}

bool was_found_running(const model::HistoryResource& record) {
  return std::any_of(record.operations.begin(), record.operations.end(), [&](const auto& op) {
    return op.operation == "monitor" && op.interval_ms == 0 && op.status == op_status::kDone &&
           op.rc == rc::kOk && !has_newer_state(&record, op, true);
  });
}

/// A cleanup on the target erases the migrate_from. The probe after it then shows the arrival.
bool was_found_after(const model::HistoryResource* target, const HistoryOperation& migrate_to) {
  if (target == nullptr || !migrate_to.position || !was_found_running(*target)) return false;
  return std::ranges::all_of(target->operations, [&](const HistoryOperation& op) {
    return op.status == op_status::kPending || (op.position && *op.position > *migrate_to.position);
  });
}

/// The migrate_from that belongs to `to`. That of an earlier migration between the same nodes stays
/// on record. Taking it for this one's would hide that the resource may be active on the target,
/// and the resource would be started a second time.
const HistoryOperation* find_migrate_from(const model::HistoryResource* record,
                                          const HistoryOperation& to) {
  if (record == nullptr) return nullptr;
  for (const HistoryOperation& op : record->operations) {
    if (op.operation != "migrate_from" || op.migrate_source != to.migrate_source) continue;
    const bool earlier = began_earlier(op, to).value_or(false) && has_newer_move(record, op, true);
    if (!earlier) return &op;
  }
  return nullptr;
}

const HistoryOperation* find_migrate_to(const model::HistoryResource* record, Text target) {
  if (record == nullptr) return nullptr;
  for (const HistoryOperation& op : record->operations) {
    if (op.operation == "migrate_to" && op.migrate_target == target) return &op;
  }
  return nullptr;
}

void fail_migration(Resource& rsc) {
  rsc.failed = true;
  rsc.must_stop = true;
  rsc.allow_migrate = false;
}

/// The resource still has to be stopped on the source, which maintenance of that node forbids.
void leave_dangling(HistoryEntry& entry) {
  Resource& rsc = entry.resource();
  const Node& source = entry.at();
  // A connection has ended with the controller of a node that has stopped cleanly.
  if (rsc.is_remote_connection && !source.online && !source.unclean && !source.maintenance) return;
  rsc.dangling_sources.insert(rsc.dangling_sources.begin(), entry.node);
  if (!source.maintenance) {
    // That stop could never be sent, and each plan would try it again.
    if (source.is_guest() && rsc.managed && source.connection &&
        entry.status.resource(*source.connection).failed) {
      request_fence(entry.status, entry.node, "a resource has migrated away and cannot be stopped");
    }
    return;
  }
  rsc.managed = false;
  rsc.maintenance = true;
}

/// Until it is fenced, such a node may run whatever was on its way there.
bool is_lost(const Node& node) {
  return !node.is_remote_kind() && !node.online && node.unclean;
}

/// A node stops what was on its way there before it shuts down, except during maintenance. While
/// the source has not been stopped either, nothing shows that the node has done so.
bool may_have_kept(const HistoryEntry& source, const HistoryOperation& migrate_to,
                   const Node& target) {
  return is_lost(target) || (!target.is_remote_kind() && !target.online &&
                             has_completed_operation(record_on(target, source.record.id)) &&
                             !has_newer_move(&source.record, migrate_to, true));
}

/// The two ends of a migration, as the entry of the source sees them.
struct Ends {
  NodeId target;
  const model::HistoryResource* source_record;
  const model::HistoryResource* target_record;
};

/// Whether a stop on the target was ordered while `migrate_to` was running, by a DC that had lost
/// the source. Its position precedes that of the migrate_to, but it may have taken effect later.
bool was_stopped_meanwhile(const HistoryOperation& migrate_to, const Ends& ends) {
  const auto moved = parse_transition_key(migrate_to.transition_key);
  if (!moved || !migrate_to.position) return false;
  return std::ranges::any_of(ends.target_record->operations, [&](const HistoryOperation& stop) {
    const auto stopped = parse_transition_key(stop.transition_key);
    if (stop.operation != "stop" || !stop.position || !stopped) return false;
    if (stopped->engine == moved->engine) return stopped->transition > moved->transition;
    if (ends.source_record->operations.size() == 1) return false;
    // An earlier stop has preceded the start on the source, or has ended a migration to it.
    return std::ranges::none_of(ends.source_record->operations, [&](const HistoryOperation& op) {
      if (&op == &migrate_to) return false;
      const auto key = parse_transition_key(op.transition_key);
      return !op.position || *op.position > *stop.position ||
             (op.operation == "migrate_from" && key && key->engine == stopped->engine);
    });
  });
}

/// `reference` is the newest that is known of the migration: its end on the target where that has
/// begun, for operations of different nodes cannot be compared reliably.
void apply_unfinished(HistoryEntry& entry, const HistoryOperation& op,
                      const HistoryOperation& reference, const Ends& ends) {
  Resource& rsc = entry.resource();
  const Node& target = entry.status.node(ends.target);
  if (target.online && !has_completed_operation(ends.target_record)) return;
  if (target.online && !has_newer_state(ends.target_record, reference, &reference != &op)) {
    add_active_node(entry.status, entry.id, ends.target);
    if (entry.at().online) {
      rsc.partial_source = entry.node;
      rsc.partial_target = ends.target;
      if (&reference == &op && was_stopped_meanwhile(op, ends)) fail_migration(rsc);
    } else if (!entry.at().unclean && !was_found_running(*ends.target_record)) {
      fail_migration(rsc);
    }
  } else if (may_have_kept(entry, op, target) &&
             !has_newer_state(ends.target_record, reference, &reference != &op)) {
    add_active_node(entry.status, entry.id, ends.target);
    fail_migration(rsc);
  } else if (!has_newer_move(ends.source_record, op, true)) {
    fail_migration(rsc);
  }
}

/// For a migrate_to that has a stream position: whether a later operation on its target tells where
/// the resource is.
bool is_confirmed(const model::HistoryResource& target, const HistoryOperation& migrate_to) {
  return std::ranges::any_of(target.operations, [&](const HistoryOperation& op) {
    const bool tells = op.operation == "migrate_from"
                           ? op.status == op_status::kDone && op.rc == rc::kOk
                           : moves_resource(op) || finds_nothing(op);
    return tells && is_older(migrate_to, op, false);
  });
}

/// The node to which `op` may have moved the resource, if no operation there has followed.
std::optional<NodeId> unconfirmed_target(const Status& status, const HistoryLink& source,
                                         const HistoryOperation& op) {
  if (op.operation != "migrate_to") return std::nullopt;
  const Node& origin = status.node(source.node);
  const bool is_cut_off = origin.is_remote_kind() && (!origin.online || origin.unclean);
  if (op.status == op_status::kPending && !(is_cut_off && op.position)) return std::nullopt;
  const auto target = recorded_node(status, op.migrate_target);
  if (!target || recorded_node(status, op.migrate_source) != source.node) return std::nullopt;
  const Node& node = status.node(*target);
  const model::HistoryResource* record = record_on(node, source.entry->id);
  if (!has_completed_operation(record)) return std::nullopt;
  if (op.position) {
    const bool is_over = is_confirmed(*record, op) || was_started_again(source.entry, op);
    return is_over || !node.history_read ? std::nullopt : target;
  }
  // A wrong clock can make a finished migration look unfinished. A node that is down cannot
  // correct that, and would be fenced.
  if (!node.is_remote_kind() || !node.online) return std::nullopt;
  const HistoryOperation* from = find_migrate_from(record, op);
  if (from != nullptr && from->status != op_status::kPending) return std::nullopt;
  if (from != nullptr && has_newer_move(source.entry, op, true)) return std::nullopt;
  return has_newer_state(record, from != nullptr ? *from : op, from != nullptr) ? std::nullopt
                                                                                : target;
}

}  // namespace

void apply_unconfirmed_migrations(Status& status) {
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    Resource& rsc = status.resources[i];
    for (const HistoryLink& source : rsc.history) {
      for (const HistoryOperation& op : source.entry->operations) {
        const auto target = unconfirmed_target(status, source, op);
        if (!target || has_left_without(status, RscId(i), *target)) continue;
        if (is_active_on(rsc, *target) && rsc.role > Role::kStopped) continue;
        rsc.role = std::max(rsc.role, Role::kStarted);
        fail_migration(rsc);
        add_active_node(status, RscId(i), *target);
      }
    }
    // A stop on the source may have set the role, although the target has yet to stop.
    const bool is_stuck = std::ranges::any_of(rsc.active_on, [&](NodeId node) {
      return !status.node(node).online || status.node(node).pending;
    });
    if (rsc.is_primitive() && is_stuck) rsc.role = std::max(rsc.role, Role::kStarted);
  }
}

void apply_migrate_to(HistoryEntry& entry, const HistoryOperation& op) {
  const auto source = recorded_node(entry.status, op.migrate_source);
  const auto target = recorded_node(entry.status, op.migrate_target);
  if (!source || !target || *source != entry.node) return;
  const Ends ends{*target, &entry.record, record_on(entry, *target)};
  const HistoryOperation* from = find_migrate_from(ends.target_record, op);
  const bool source_moved_on = has_newer_move(ends.source_record, op, true);
  if (source_moved_on && (from != nullptr || was_started_last(ends.target_record))) return;
  if (was_started_again(ends.source_record, op)) return;
  if (source_moved_on && entry.status.node(*target).online &&
      was_found_after(ends.target_record, op))
    return;
  const HistoryOperation& reference = from != nullptr ? *from : op;
  if (source_moved_on && has_newer_state(ends.target_record, reference, from != nullptr)) return;

  Resource& rsc = entry.resource();
  const bool pending = from == nullptr || from->status == op_status::kPending;
  if (!pending && from->status == op_status::kDone && from->rc == rc::kOk) {
    rsc.role = Role::kStopped;
    leave_dangling(entry);
    return;
  }
  rsc.role = Role::kStarted;
  if (pending) {
    apply_unfinished(entry, op, reference, ends);
    return;
  }
  const bool newer = has_newer_state(ends.target_record, *from, true);
  if (entry.status.node(*target).online && !newer) {
    add_active_node(entry.status, entry.id, *target);
    return;
  }
  fail_migration(rsc);
  if (rsc.is_remote_connection && !rsc.launcher) {
    rsc.connection_failure = std::max(rsc.connection_failure, ConnectionFailure::kMigration);
  }
}

void apply_failed_migrate_to(HistoryEntry& entry, const HistoryOperation& op) {
  const auto source = recorded_node(entry.status, op.migrate_source);
  const auto target = recorded_node(entry.status, op.migrate_target);
  Resource& rsc = entry.resource();
  rsc.role = Role::kStarted;
  if (!source || !target || *source != entry.node) return;
  if (entry.at().is_remote_kind() && !has_newer_move(&entry.record, op, true))
    rsc.failed_remote_sources.push_back(entry.node);
  const model::HistoryResource* record = record_on(entry, *target);
  const HistoryOperation* from = find_migrate_from(record, op);
  const HistoryOperation& reference = from != nullptr ? *from : op;
  if (has_completed_operation(record) && !has_newer_state(record, reference, from != nullptr)) {
    const Node& node = entry.status.node(*target);
    if (node.online || may_have_kept(entry, op, node))
      add_active_node(entry.status, entry.id, *target);
  } else if (!has_newer_move(&entry.record, op, true)) {
    leave_dangling(entry);
  }
}

void apply_failed_migrate_from(HistoryEntry& entry, const HistoryOperation& op) {
  const auto source = recorded_node(entry.status, op.migrate_source);
  const auto target = recorded_node(entry.status, op.migrate_target);
  entry.resource().role = Role::kStarted;
  if (!source || !target || *target != entry.node) return;
  if (entry.resource().is_remote_connection) entry.resource().failed_targets.push_back(entry.node);
  const model::HistoryResource* record = record_on(entry, *source);
  // The source knows best what came after its part of the migration.
  const HistoryOperation* to = find_migrate_to(record, op.migrate_target);
  const bool moved_on =
      to != nullptr ? has_newer_state(record, *to, true) : has_newer_state(record, op, false);
  if (!has_completed_operation(record) || moved_on) return;
  if (entry.status.node(*source).online) add_active_node(entry.status, entry.id, *source);
}

}  // namespace systole::policy
