#pragma once

#include <optional>
#include <string>

#include "crmd/core/transition/coordination_state.h"
#include "lib/model/graph.h"

/// Keeps the DC from fencing a node again and again when the fencing does not show in the status.
///
/// Many things can keep a fencing from being recorded, so the guard looks at the effect: after a
/// success, some plan must find nothing to fence on that node. Until then the node is fenced again
/// only if it was lost again. Two more attempts, after a pause, cover a new reason that arose
/// before the next plan. After those the DC waits for an administrator.
namespace systole::crmd {

/// The fencer has reported that it turned `target` off or rebooted it for this DC.
void note_fencing_succeeded(const TransitionContext& state, const std::string& target);

/// The group has accepted the fencing of `target`, so the next plan should not ask for another.
void note_fencing_accepted(const TransitionContext& state, const std::string& target);

/// A change of the members has voided the fencing of `target`. That says nothing about the status.
void note_fencing_void(const TransitionContext& state, const std::string& target);

/// Call it with the graph of the plan that was requested last.
void note_planned_fencings(const TransitionContext& state, const model::TransitionGraph& graph);

/// Whether a fencing of `target` must wait. If so, it logs why and arms the timer for the next try.
bool withholds_fencing(const TransitionContext& state, const std::string& target);

}  // namespace systole::crmd
