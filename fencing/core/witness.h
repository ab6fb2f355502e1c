#pragma once

#include "fencing/core/state.h"

namespace systole::fencing {

/// Fencing with a witness (doc/internals/witness.md). The guard makes the decisions. The fencer of
/// the node that is not the target keeps asking it while the target is absent. A yes starts the
/// power device that split.h holds back, and ends the operation if the witness covers all
/// resources.
///
/// The witness is also the last route of the plan, so that the operation outlasts its devices. That
/// route tells a target that is a member to reset itself.

/// No configured device can have this id.
inline constexpr std::string_view kWitnessDevice = "#witness";

bool uses_witness(const State& state);

void add_witness_route(const State& state, const Operation& operation, Plan& plan);

/// Call it when the operation has got its plan.
void start_asking_guard(Context& context, const Operation& operation);

/// In place of a run of kWitnessDevice.
void start_witness_attempt(Context& context, const Operation& operation);

void on_witness_due(Context& context, const std::string& id);
void on_guard_answered(Context& context, const GuardAnswered& answer);

}  // namespace systole::fencing
