#pragma once

#include <string>
#include <vector>

#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/message.h"
#include "lib/cib/request.h"
#include "lib/history/event.h"

/// The events that a controller gives to the history (effect::Record). Every member records what it
/// applies, and derives the event's id from replicated values only. The records of all members
/// therefore merge into one timeline. Recording changes no state.
namespace systole::crmd {

/// For the DC: records that it begins a transition.
void record_decision(const Step& step, std::int64_t transition, std::size_t actions);

/// Records a change of the members, the quorum or the DC. Call it after the CIB shows the change.
void record_membership(const ReplicaContext& state, const Agreement& agreement,
                       history::Details change);

/// Records a result before the CIB shows it. `ordered`: it is the answer to an action of a plan,
/// and not a later result of a recurring monitor. Returns the event's id.
history::EventId record_action(const ReplicaContext& state, const message::Result& message,
                               bool ordered);

/// Records what the result of a connection resource, with the id `action`, means for its node.
void record_connection(const ReplicaContext& state, const message::Result& message,
                       history::EventId action);

/// The event for a fenced node. Create it before the node's resources are cleared from the CIB.
effect::Record fenced_record(const Replica& replica, const message::Fenced& message);

/// The event for a request that has changed the configuration.
effect::Record change_record(const message::CibChange& message, const cib::Request& request,
                             const cib::Outcome& outcome);

}  // namespace systole::crmd
