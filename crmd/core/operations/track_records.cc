#include "crmd/core/operations/track_records.h"

#include <algorithm>
#include <set>
#include <vector>

#include "crmd/core/operations/history_entry.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/model/plan_units.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kTrackRecords = "track_records_1";
constexpr std::string_view kTrackRecord = "track_record";
/// A password could be guessed from the digest. With this name, reports and the history mask it.
constexpr std::string_view kWorkingDigest = "secret-digest";
constexpr std::string_view kWorkingSince = "working-since";
constexpr std::string_view kMonitored = "monitored";

xml::Element track_records(const Replica& replica) {
  const xml::Element status = replica.document.root().first_child("status");
  return status ? status.first_child(kTrackRecords) : xml::Element();
}

std::string definition_digest(interlock::Service definition) {
  const auto& [standard, provider, type] = definition.agent;
  std::string text = base::cat(standard, ":", provider, ":", type);
  std::ranges::sort(definition.parameters);
  for (const auto& [name, value] : definition.parameters) {
    if (name != "crm_feature_set") text += base::cat(" ", name, "=", value.size(), ":", value);
  }
  return base::md5_hex(text);
}

bool shows_running(xml::Element entry) {
  const auto code = base::parse_integer<int>(entry.attribute_or("rc-code", ""));
  return entry.attribute("op-status") == "0" && (code == 0 || code == kPromotedRc);
}

/// The newest result of a recurring monitor that has begun after all other operations, or else the
/// last start. Null if the record ends with anything else.
xml::Element latest_evidence(xml::Element record) {
  xml::Element newest;
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (is_pending(entry) && entry.attribute("interval") == "0") return {};
    if (is_pending(entry) || entry.id().ends_with("_last_failure_0")) continue;
    if (!newest || call_of(entry) > call_of(newest)) newest = entry;
  }
  if (!newest) return {};
  const std::string_view task = newest.attribute_or("operation", "");
  const bool recurs = newest.attribute("interval") != "0";
  return (recurs ? task == "monitor" : task == "start") ? newest : xml::Element();
}

}  // namespace

bool keeps_track_records(const OperationContext& state) {
  return state.ledger.active && state.agreement.level >= base::kLevelOfRelease07;
}

xml::Element track_record(const Replica& replica, std::string_view resource) {
  const xml::Element list = track_records(replica);
  return list ? list.first_child(kTrackRecord, model::without_instance(resource)) : list;
}

void write_track_record(const OperationContext& state, std::string_view resource,
                        TrackedValues values) {
  const xml::Document status = xml::Document::create("status");
  xml::Element record = status.root().append(kTrackRecords).append(kTrackRecord);
  record.set_attribute("id", model::without_instance(resource));
  for (const auto& [name, value] : values) record.set_attribute(name, value);
  modify_status(state, status, Cause::kExpected);
}

void prune_track_records(const OperationContext& state) {
  const xml::Element list = track_records(state.replica);
  if (!list) return;
  std::set<std::string_view> claimed;
  for (const auto& [machine, row] : state.ledger.rows) {
    for (const auto& [id, claim] : row.claims) {
      if (claim.deleted && claim.level != interlock::Level::kNone)
        claimed.insert(model::without_instance(id));
    }
  }
  const xml::Document status = xml::Document::create("status");
  xml::Element obsolete = status.root().append(kTrackRecords);
  for (const xml::Element record : list.children(kTrackRecord)) {
    if (state.ledger.rules.find(record.id()) != nullptr || claimed.contains(record.id())) continue;
    xml::Element deletion = obsolete.append(kTrackRecord);
    deletion.set_attribute("id", record.id());
    deletion.set_attribute("__delete__", "1");
  }
  if (obsolete.first_child()) modify_status(state, status, Cause::kExpected);
}

void note_if_working(const OperationContext& state, const interlock::Place& place) {
  const interlock::Claim* const claim = find_claim(state.ledger, place);
  if (claim == nullptr || !claim->is_definite() || !claim->has_run) return;
  const xml::Element record = recorded_resource(
      state.replica, attribute_node_id(state.replica, place.machine), place.resource);
  const xml::Element evidence = record ? latest_evidence(record) : record;
  if (!evidence) return;
  const bool is_monitor = evidence.attribute("operation") == "monitor";
  const std::string digest = definition_digest(claim->service);
  const xml::Element known = track_record(state.replica, place.resource);
  const bool is_known = known && known.attribute(kWorkingDigest) == digest;
  if (is_known && (!is_monitor || known.attribute(kMonitored) == "true")) return;
  if (shows_running(evidence)) {
    write_track_record(state, place.resource,
                       {{kWorkingDigest, digest},
                        {kWorkingSince, std::string(evidence.attribute_or("last-rc-change", "0"))},
                        {kMonitored, is_monitor ? "true" : "false"}});
  } else if (is_known) {
    write_track_record(state, place.resource, {{kWorkingDigest, ""}});
  }
}

void note_working_resources(const OperationContext& state) {
  if (!keeps_track_records(state)) return;
  std::vector<interlock::Place> places;
  for (const auto& [machine, row] : state.ledger.rows) {
    for (const auto& [id, claim] : row.claims) places.push_back({machine, id});
  }
  for (const interlock::Place& place : places) {
    // Instances with different parameters would overwrite each other's digest in every round.
    if (!track_record(state.replica, place.resource)) note_if_working(state, place);
  }
}

std::optional<std::int64_t> working_since(const Replica& replica, std::string_view resource,
                                          const interlock::Service& definition) {
  const xml::Element known = track_record(replica, resource);
  if (!known || known.attribute(kWorkingDigest) != definition_digest(definition))
    return std::nullopt;
  return base::parse_integer<std::uint32_t>(known.attribute_or(kWorkingSince, "")).value_or(0);
}

}  // namespace systole::crmd
