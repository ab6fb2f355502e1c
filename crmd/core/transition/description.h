#pragma once

#include "crmd/core/transition/coordination_state.h"

namespace systole::crmd {

/// Writes into the configuration what tools expect to find there: the nodes, the version, the
/// kind and name of the cluster. Used by the coordinator when it has quorum, at its begin and
/// whenever members came; without quorum only where nothing of it is there yet, so that a node that
/// is alone from the beginning can be looked at and administered.
///
/// A node that has never joined gets no entry (crmd/core/membership/roster.h). No plan is made
/// until the description is delivered.
void describe_cluster(const TransitionContext& state);

/// Whether describe_cluster() of some node has sent this change.
bool is_description(const message::CibChange& change);

/// This node's description was delivered.
void description_delivered(const TransitionContext& state);

}  // namespace systole::crmd
