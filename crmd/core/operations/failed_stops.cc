#include "crmd/core/operations/failed_stops.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/deleted_resources.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/maintenance_end.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/operations/track_records.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"
#include "lib/model/spared_nodes.h"

namespace systole::crmd {
namespace {

// Attributes of a track record: the time of the last failed stop, and the boot that may be fenced.
constexpr std::string_view kStopFailedAt = "stop-failed-at";
constexpr std::string_view kFencedBoot = "fenced-boot";
/// An attribute of `lrm_resource`: the resource was edited before this attempt had ended.
constexpr std::string_view kEditedMeanwhile = "edited-1";

constexpr std::int64_t kFencingPauseSeconds = std::chrono::seconds(model::kFencingPause).count();

xml::Element record_of_place(const Replica& replica, const interlock::Place& place) {
  return recorded_resource(replica, attribute_node_id(replica, place.machine), place.resource);
}

bool has_failed_stop(xml::Element record) {
  if (!record) return false;
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (entry.attribute("operation") == "stop" && has_failed(entry)) return true;
  }
  return false;
}

bool is_spared(const OperationContext& state, const interlock::Place& place) {
  return state.attributes.table.value(model::spared_stop_attribute(place.resource), place.machine)
      .has_value();
}

/// Without quorum, a node that has booted starts nothing, so its fencing cannot repeat.
bool is_last_node(const OperationContext& state, const std::string& machine) {
  const auto stays = [&](const auto& entry) {
    return is_in_group(entry.second) && node_name(state.replica, entry.first) != machine;
  };
  return state.replica.quorate && std::ranges::none_of(state.members.peers, stays);
}

std::string boot_of(const OperationContext& state, const std::string& machine) {
  const std::optional<NodeNumber> node = node_number(state.replica, machine);
  const auto peer = node ? state.members.peers.find(*node) : state.members.peers.end();
  return base::cat(machine, " ",
                   peer != state.members.peers.end()
                       ? peer->second.incarnation
                       : remote_incarnation(state.operations, machine));
}

bool is_refusal(const OperationResult& result) {
  using model::ExitCode;
  const auto code = static_cast<ExitCode>(result.rc);
  return code == ExitCode::kInvalidArgument || code == ExitCode::kNotInstalled ||
         code == ExitCode::kNotConfigured;
}

/// Enters the failure in the track record. Returns why the node is spared, or an empty text.
std::string_view weigh_failed_stop(const OperationContext& state, const OperationResult& result,
                                   std::int64_t now) {
  const Operation& stop = result.operation;
  const interlock::Claim* const claim = find_claim(state.ledger, {stop.node, stop.resource});
  const bool is_claimed =
      claim != nullptr && claim->level != interlock::Level::kNone && !claim->assumed;
  // Nothing is recovered by a fencing for a deleted resource that has not run on that node.
  if (is_claimed && claim->deleted && !claim->has_run) return model::kNeverWorked;
  // The node lacks what the resource needs, such as an interface, and a boot would not change that.
  const auto earlier =
      state.attributes.table.value(model::spared_stop_attribute(stop.resource), stop.node);
  if (is_claimed && !claim->has_run && earlier == model::kRefused) return model::kRefused;
  if (is_claimed && !claim->has_run && is_refusal(result)) return model::kNeverWorked;
  const std::optional<std::int64_t> since = working_since(
      state.replica, stop.resource, is_claimed ? claim->service : interlock::service_of(stop));
  if (!since) return model::kNeverWorked;
  const xml::Element known = track_record(state.replica, stop.resource);
  const auto last = base::parse_integer<std::uint32_t>(known.attribute_or(kStopFailedAt, ""));
  const std::string boot = boot_of(state, stop.node);
  if (last && std::abs(now - *last) < kFencingPauseSeconds) {
    // The fencing for the first failure has not happened yet.
    if (known.attribute(kFencedBoot) == boot) return {};
    write_track_record(state, stop.resource, {{kStopFailedAt, base::cat(now)}});
    return model::kFailedBefore;
  }
  // The track records end with the last node. Only their age then shows that there is no loop.
  const bool may_repeat = is_last_node(state, stop.node) && now - *since < kFencingPauseSeconds;
  write_track_record(state, stop.resource,
                     {{kStopFailedAt, base::cat(now)}, {kFencedBoot, may_repeat ? "" : boot}});
  return may_repeat ? model::kLastNode : std::string_view();
}

/// The claim stays, so show_claims() has the resource probed, or stopped if it is deleted.
void retry_blocked(const OperationContext& state, const interlock::Place& place) {
  erase_for_probe(state, place);
  clear_fail_counts(state, place.machine, place.resource);
  delete_attribute(state, place.machine, model::spared_stop_attribute(place.resource));
}

void mark_as_edited(const OperationContext& state, const interlock::Place& place) {
  const std::string node = attribute_node_id(state.replica, place.machine);
  const xml::Document status = xml::Document::create("status");
  xml::Element record =
      append_resources(state.replica, status.root(), node, place.machine).append("lrm_resource");
  record.set_attribute("id", place.resource);
  record.set_attribute(kEditedMeanwhile, "true");
  modify_status(state, status, Cause::kExpected);
}

void judge_failed_stop(const OperationContext& state, const message::Result& message) {
  const Operation& stop = message.result.operation;
  const interlock::Place place{stop.node, stop.resource};
  const interlock::ResourceRule& rule = state.ledger.rules.of(stop.resource);
  // Inside a bundle, a failed stop only restarts the container.
  const bool would_fence = fencing_enabled(state.replica) && is_gated(state.ledger.rules, stop) &&
                           !rule.bundled && !rule.has_stop_policy && !rule.ignores_failed_stop;
  const std::string_view reason =
      would_fence ? weigh_failed_stop(state, message.result, wall_seconds(message.now)) : "";
  const std::string attribute = model::spared_stop_attribute(stop.resource);
  if (reason.empty()) {
    delete_attribute(state, stop.node, attribute);
    return;
  }
  const interlock::Claim* const claim = find_claim(state.ledger, place);
  if (claim != nullptr && claim->deleted && claim->unsure && !claim->has_run) {
    // The agent refuses its parameters, and nobody can correct them any more.
    state.log(base::LogLevel::kWarning,
              base::cat("the deleted resource ", stop.resource, " has never run on ", stop.node,
                        ", and cannot be stopped; the cluster keeps only its claim"));
    give_up_stop(state, stop.resource);
    retry_blocked(state, place);
  } else if (record_of_place(state.replica, place).attribute(kEditedMeanwhile)) {
    retry_blocked(state, place);
  } else {
    state.log(base::LogLevel::kWarning,
              base::cat("the stop of ", stop.resource, " has failed on ", stop.node,
                        "; blocking the resource instead of fencing the node (", reason, ")"));
    set_attribute(state, stop.node, attribute, std::string(reason));
  }
}

}  // namespace

void judge_result(const OperationContext& state, const message::Result& message) {
  const Operation& operation = message.result.operation;
  const interlock::Place place{operation.node, operation.resource};
  if (!keeps_track_records(state) || !record_of_place(state.replica, place)) return;
  if (operation.task == "stop" && is_failure(message.result)) {
    judge_failed_stop(state, message);
    return;
  }
  // Many agents validate their parameters only at the start, and fail a stop with a general error.
  if (operation.task == "start" && is_refusal(message.result) && is_failure(message.result)) {
    set_attribute(state, place.machine, model::spared_stop_attribute(place.resource),
                  std::string(model::kRefused));
    return;
  }
  if (is_spared(state, place) && !has_failed_stop(record_of_place(state.replica, place)))
    delete_attribute(state, place.machine, model::spared_stop_attribute(place.resource));
  if (operation.task == "start" || is_recurring(operation)) note_if_working(state, place);
  if (operation.task == "stop" && state.ledger.rules.find(place.resource) == nullptr)
    prune_track_records(state);
}

void retry_edited_resources(const OperationContext& state, const interlock::Rules& before) {
  if (!keeps_track_records(state)) return;
  std::vector<interlock::Place> edited;
  for (const auto& [machine, row] : state.ledger.rows) {
    if (!is_reachable(state.ledger, machine)) continue;
    for (const auto& [id, claim] : row.claims) {
      if (claim.level != interlock::Level::kNone && before.find(id) != nullptr &&
          before.of(id).text_hash != state.ledger.rules.of(id).text_hash)
        edited.push_back({machine, id});
    }
  }
  for (const interlock::Place& place : edited) {
    const xml::Element record = record_of_place(state.replica, place);
    if (is_spared(state, place) && has_failed_stop(record)) {
      retry_blocked(state, place);
    } else if (record && !find_claim(state.ledger, place)->has_run) {
      mark_as_edited(state, place);
    }
  }
}

}  // namespace systole::crmd
