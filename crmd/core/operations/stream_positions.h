#pragma once

#include <cstdint>
#include <optional>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"
#include "lib/xml/element.h"

/// Each recorded operation has a position that follows the order in which
/// the group's messages were delivered. Plans compare operations of different nodes by it.
///
/// An operation has the position of its order. Only a migrate_to moves on to that of its result: an
/// operation on its target tells where the resource is only if it was ordered after that result.
namespace systole::crmd {

/// Nothing for an entry that a release before 0.3 recorded.
std::optional<std::uint64_t> recorded_position(xml::Element entry);

/// The position of an operation that is being ordered.
std::uint64_t position_of_order(const OperationContext& state, const Operation& operation);

/// The position of an operation whose result is about to be recorded.
/// `was_in_flight`: the group was waiting for this result.
std::uint64_t position_of_result(const OperationContext& state, const Operation& operation,
                                 bool was_in_flight);

/// Gives the position to all entries of `lrm_resource`.
void write_position(xml::Element lrm_resource, std::uint64_t position);

/// Must be called when entries enter the status from a client or from another partition, because
/// their positions can be higher than any that this group has given out.
void note_foreign_entries(Operations& operations);

}  // namespace systole::crmd
