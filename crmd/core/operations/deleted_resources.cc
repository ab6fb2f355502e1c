#include "crmd/core/operations/deleted_resources.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "crmd/core/interlock/claims.h"
#include "crmd/core/operations/maintenance_end.h"
#include "crmd/core/operations/track_records.h"
#include "crmd/core/replication/change.h"
#include "lib/base/strings.h"
#include "lib/model/deleted_resource.h"
#include "lib/model/plan_units.h"

namespace systole::crmd {
namespace {

// Attributes of a track record.
constexpr std::string_view kOwedAStop = "owed-a-stop";
constexpr std::string_view kStopTimeout = "stop-timeout";

}  // namespace

void note_deleted_resources(const OperationContext& state, const interlock::Rules& before) {
  if (!keeps_track_records(state)) return;
  const bool stops_deleted = property_is_true(state.replica, "stop-orphan-resources") &&
                             !state.ledger.rules.unconfigured.unmanaged;
  const std::set<std::string> by_attribute = nodes_in_transient_maintenance(state);
  std::map<std::string, bool> owed;
  for (const auto& [machine, row] : state.ledger.rows) {
    const bool is_left_alone =
        before.nodes_in_maintenance.contains(machine) || by_attribute.contains(machine);
    for (const auto& [id, claim] : row.claims) {
      if (!claim.deleted || claim.level == interlock::Level::kNone || before.find(id) == nullptr)
        continue;
      bool& is_owed =
          owed.try_emplace(std::string(model::without_instance(id)), stops_deleted).first->second;
      is_owed = is_owed && !is_left_alone && !before.of(id).unmanaged;
    }
  }
  for (const auto& [id, is_owed] : owed) {
    write_track_record(state, id,
                       {{kOwedAStop, is_owed ? "true" : "false"},
                        {kStopTimeout, base::cat(before.of(id).stop_timeout.count())}});
  }
  prune_track_records(state);
}

bool is_owed_a_stop(const Replica& replica, const std::string& resource) {
  const xml::Element known = track_record(replica, resource);
  return known && known.attribute(kOwedAStop) == "true";
}

void give_up_stop(const OperationContext& state, const std::string& resource) {
  write_track_record(state, resource, {{kOwedAStop, "false"}});
}

Milliseconds stop_timeout_of_deleted(const Replica& replica, const std::string& resource) {
  const xml::Element known = track_record(replica, resource);
  const std::string_view text = known ? known.attribute_or(kStopTimeout, "") : "";
  const Milliseconds own(base::parse_integer<std::int32_t>(text).value_or(0));
  return std::max(own, model::kDeletedStopTimeout);
}

void release_claims_of_removed(const OperationContext& state, const std::string& node) {
  const auto row = state.ledger.rows.find(node);
  if (!keeps_track_records(state) || row == state.ledger.rows.end() ||
      row->second.state != interlock::Row::State::kDown)
    return;
  std::vector<std::string> ids;
  for (const auto& [id, claim] : row->second.claims) ids.push_back(id);
  for (const std::string& id : ids) interlock::release(state.ledger, {node, id});
}

}  // namespace systole::crmd
