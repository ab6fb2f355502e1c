#include "crmd/core/operations/migration_times.h"

#include <algorithm>
#include <vector>

#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/migration_targets.h"
#include "crmd/core/operations/stream_positions.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"

namespace systole::crmd {
namespace {

/// Whether a plan may conclude from the entry of another node that the resource is on `node`.
bool points_to(xml::Element entry, const std::string& node) {
  const std::string_view task = entry.attribute_or("operation", "");
  if (task == "migrate_to") return entry.attribute("migrate_target") == node;
  return task == "migrate_from" && entry.attribute("rc-code") != "0" &&
         entry.attribute("migrate_source") == node;
}

bool shows_absence(const OperationResult& result) {
  if (result.status != OpStatus::kDone) return false;
  const auto code = static_cast<model::ExitCode>(result.rc);
  if (is_probe(result.operation)) return code == model::ExitCode::kNotRunning;
  return result.operation.task == "stop" && code == model::ExitCode::kOk;
}

/// The entries of other nodes that the operation follows, and that plans compare it with.
std::vector<xml::Element> earlier_entries(const Replica& replica, const Operation& operation) {
  std::vector<xml::Element> entries;
  if (const std::optional<std::string> target = recorded_target(replica, operation)) {
    const xml::Element record = recorded_resource(replica, *target, operation.resource);
    for (const xml::Element entry : record.children("lrm_rsc_op")) entries.push_back(entry);
  }
  const std::string_view task = operation.task;
  if (task != "start" && task != "stop" && task != "migrate_from") return entries;
  if (const xml::Element entry = latest_migration_to(replica, operation)) entries.push_back(entry);
  return entries;
}

/// The earliest time from `time` on at which plans see that `operation` came after `entry`.
std::int64_t time_after(xml::Element entry, const Operation& operation, std::int64_t time) {
  const auto then = base::parse_integer<std::uint32_t>(entry.attribute_or("last-rc-change", ""));
  if (!then || time == 0) return time;
  const std::optional<TransitionKey> own = parse_transition_key(operation.transition_key);
  const auto other = parse_transition_key(entry.attribute_or("transition-key", ""));
  const bool same_dc = own && other && own->uuid == other->uuid;
  return std::max(time, std::int64_t{*then} + (same_dc ? 0 : 1));
}

}  // namespace

std::int64_t ordered_time(const OperationContext& state, const Operation& operation,
                          std::int64_t time) {
  for (const xml::Element entry : earlier_entries(state.replica, operation)) {
    if (!recorded_position(entry)) time = time_after(entry, operation, time);
  }
  return time;
}

OperationResult dated_after_migrations(const OperationContext& state, OperationResult result) {
  const Operation& operation = result.operation;
  if (!shows_absence(result)) return result;
  // A result that an executor repeats may really be older than the migration.
  if (!state.operations.in_flight.contains(operation.transition_key)) return result;
  const xml::Element status = state.replica.document.root().first_child("status");
  if (!status) return result;
  for (const xml::Element node : status.children("node_state")) {
    const xml::Element record = recorded_resource(state.replica, node.id(), operation.resource);
    if (!record) continue;
    for (const xml::Element entry : record.children("lrm_rsc_op")) {
      if (!points_to(entry, operation.node) || is_pending(entry)) continue;
      if (recorded_position(entry)) continue;
      result.last_run = time_after(entry, operation, result.last_run);
      result.last_rc_change = time_after(entry, operation, result.last_rc_change);
    }
  }
  return result;
}

}  // namespace systole::crmd
