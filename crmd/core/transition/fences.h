#pragma once

#include "crmd/core/transition/coordination_state.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"
#include "lib/model/graph.h"

/// Fencing as the coordinator asks for it, and what the group records of all fencings.
namespace systole::crmd {

/// Asks the fencer, unless it is at it already. After failures it is asked later and later; the
/// rest of the transition goes on.
void request_fencing(const TransitionContext& state, const Transition& transition,
                     const model::GraphAction& action);

/// Whether the coordinator has the node fenced at this moment.
bool is_being_fenced(const Coordination& coordination, std::string_view node);

/// A guest is fenced by stopping what it runs in, which the plan has done before.
void tell_guest_fenced(const TransitionContext& state, const model::GraphAction& action);

/// Asks for those whose time has come.
void request_postponed_fencings(const TransitionContext& state);

/// Tells the group of fencings by others that it does not know of yet.
void announce_fencings(const TransitionContext& state);

/// Corosync has delivered a ping of this node, so the membership that it reports is current.
void note_working_ring(const TransitionContext& state);

/// The group has recorded the fencing of `target`, or the node is back.
void forget_seen_fencing(Observations& observations, const std::string& target);

}  // namespace systole::crmd
