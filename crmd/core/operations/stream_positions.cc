#include "crmd/core/operations/stream_positions.h"

#include <algorithm>

#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/migration_targets.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/check.h"
#include "lib/model/stream_position.h"

namespace systole::crmd {
namespace {

/// Older than everything that has a position of its own.
constexpr std::uint64_t kUnknownPosition = 0;

std::uint64_t highest_position(xml::Element lrm_resource) {
  std::uint64_t highest = kUnknownPosition;
  for (const xml::Element entry : lrm_resource.children("lrm_rsc_op")) {
    highest = std::max(highest, recorded_position(entry).value_or(kUnknownPosition));
  }
  return highest;
}

std::uint64_t highest_position(const Replica& replica) {
  std::uint64_t highest = kUnknownPosition;
  const xml::Element status = replica.document.root().first_child("status");
  if (!status) return highest;
  for (const xml::Element node : status.children("node_state")) {
    const xml::Element resources = recorded_resources(replica, node.id());
    if (!resources) continue;
    for (const xml::Element resource : resources.children("lrm_resource")) {
      highest = std::max(highest, highest_position(resource));
    }
  }
  return highest;
}

/// The counter is not replicated. All members have the same status when a round ends, and they
/// read the counter from it at the same message.
std::uint64_t next_position(const OperationContext& state) {
  LastPosition& last = state.operations.last_position;
  if (!last.value || last.round != state.agreement.round) {
    last = {state.agreement.round, highest_position(state.replica)};
  }
  return ++*last.value;
}

/// The entry that the order, or an earlier result, of this very operation has left.
xml::Element own_entry(const Replica& replica, const Operation& operation) {
  const xml::Element record = recorded_resource(replica, operation.node_id, operation.resource);
  const xml::Element entry =
      record ? record.first_child("lrm_rsc_op", history_id(operation)) : record;
  const bool is_own = entry && entry.attribute("transition-key") == operation.transition_key;
  return is_own ? entry : xml::Element();
}

std::uint64_t position_of_departure(const OperationContext& state, const Operation& migrate_to) {
  const std::uint64_t position = next_position(state);
  if (const std::optional<std::string> target = recorded_target(state.replica, migrate_to)) {
    // Otherwise an old stop on the target would hide that the resource has arrived.
    CHECK(position >
          highest_position(recorded_resource(state.replica, *target, migrate_to.resource)));
  }
  return position;
}

}  // namespace

std::optional<std::uint64_t> recorded_position(xml::Element entry) {
  return model::parse_stream_position(entry.attribute_or(model::kStreamPosition, ""),
                                      entry.attribute_or("transition-key", ""));
}

std::uint64_t position_of_order(const OperationContext& state, const Operation& operation) {
  // The source may be in another partition, where its migrate_to ends at an unrelated position.
  // The resource can still arrive, so this operation must not look newer than that result.
  const xml::Element arrival = latest_migration_to(state.replica, operation);
  if (arrival && is_pending(arrival) && operation.task != "migrate_from") {
    if (const auto position = recorded_position(arrival)) return *position;
  }
  return next_position(state);
}

std::uint64_t position_of_result(const OperationContext& state, const Operation& operation,
                                 bool was_in_flight) {
  const xml::Element entry = own_entry(state.replica, operation);
  const std::optional<std::uint64_t> known = entry ? recorded_position(entry) : std::nullopt;
  if (operation.task == "migrate_to" && (!known || is_pending(entry))) {
    return position_of_departure(state, operation);
  }
  if (known) return *known;
  // A result that an executor repeats can be older than a migration that is on record.
  return was_in_flight ? position_of_order(state, operation) : kUnknownPosition;
}

void write_position(xml::Element lrm_resource, std::uint64_t position) {
  for (xml::Element entry : lrm_resource.children("lrm_rsc_op")) {
    entry.set_attribute(
        model::kStreamPosition,
        model::format_stream_position(position, entry.attribute_or("transition-key", "")));
  }
}

void note_foreign_entries(Operations& operations) {
  operations.last_position.value.reset();
}

}  // namespace systole::crmd
