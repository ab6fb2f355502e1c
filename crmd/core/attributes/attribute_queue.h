#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/core/attributes/attribute_state.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/requests.h"

namespace systole::crmd {

/// A change joins the queue.
void queue_attribute_change(const AttributeContext& state, AttributeRequest request);

/// One change of all attributes whose names match; those count that are asked for and on their way.
void queue_attribute_changes_by_pattern(const AttributeContext& state,
                                        const AttributeRequest& request);

/// Changes of this node were applied.
void forget_queued_names(const AttributeContext& state,
                         const std::vector<AttributeRequest>& applied);

/// Sends what waits, whatever is under way. Until the members agree on a replica it goes on
/// waiting: what was delivered to them meanwhile is sent again if they change once more, and would
/// overtake it.
void send_waiting_attributes(const AttributeContext& state);

/// Call it at the start of every step.
void begin_step(AttributeQueue& queue);

/// Call it at the end of every step. If the step multicasts anything, the waiting changes go before
/// that: an agent's result must not overtake the attributes that the agent has set.
void send_attributes_first(const AttributeContext& state);

/// A query is answered from the replica: once it has what this node was asked for before, or at
/// once where the members have to agree on a replica first, which may take long.
void queue_attribute_query(const AttributeContext& state, event::AttributeQueryCall query);

/// A message of ours was delivered, and applied where there is one replica.
void on_own_attributes_delivered(const AttributeContext& state);

/// The moment for which changes are collected is over.
void on_attributes_collected(const AttributeContext& state);

/// The members changed: nothing is waited for any longer.
void restart_attribute_queue(const AttributeContext& state);

}  // namespace systole::crmd
