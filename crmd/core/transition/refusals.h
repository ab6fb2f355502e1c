#pragma once

#include <vector>

#include "crmd/core/transition/coordination_state.h"
#include "lib/model/holds.h"

/// What the DC does when the interlock refuses an operation. A refusal is no failure: the DC shows
/// it, and plans again until the operation passes or is no longer wanted.
namespace systole::crmd {

void on_interlock_objection(const TransitionContext& state,
                            const report::InterlockObjects& objection);

/// Call it with each plan that is accepted. It forgets the refusals that the plan does not repeat.
/// It returns the moves of healthy services whose starts would be refused, as work that holds them
/// and all that is tied to them. The services then keep running where they are.
std::vector<model::UnfinishedWork> hold_refused_moves(const TransitionContext& state,
                                                      const model::TransitionGraph& graph);

/// The claims that would block a recovery, and that no probe is going to release.
model::Waits list_leftover_claims(const interlock::Ledger& ledger);

/// Whether a migration was refused because an earlier one may still go on. Only a stop ends that.
bool has_stuck_migration(const TransitionContext& state);

}  // namespace systole::crmd
