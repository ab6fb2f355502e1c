#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "crmd/core/operations/operation_state.h"

/// What the cluster remembers of a resource beyond the records of single nodes. A fencing erases
/// those, so a track record is in the status, but outside of every `node_state`. All instances of a
/// clone share one.
namespace systole::crmd {

/// Whether all members keep track records. Those of release 0.6 only carry them along.
bool keeps_track_records(const OperationContext& state);

/// Null if the resource has none.
xml::Element track_record(const Replica& replica, std::string_view resource);

using TrackedValues = std::initializer_list<std::pair<std::string_view, std::string>>;

/// Sets these attributes of the track record, and creates it if necessary.
void write_track_record(const OperationContext& state, std::string_view resource,
                        TrackedValues values);

/// Removes the track records of the deleted resources that have no claim any more.
void prune_track_records(const OperationContext& state);

/// Notes the definition of the claim if the node's record shows that it works. A successful start
/// counts until the first monitor contradicts it. A probe never counts, because with a wrong
/// parameter it may have found something else.
void note_if_working(const OperationContext& state, const interlock::Place& place);
/// The same for all claims, whose results may have arrived in another group or at a lower level.
void note_working_resources(const OperationContext& state);

/// Since when the resource is known to work with this definition, in seconds since the epoch.
std::optional<std::int64_t> working_since(const Replica& replica, std::string_view resource,
                                          const interlock::Service& definition);

}  // namespace systole::crmd
