#pragma once

#include "fencing/core/state.h"

/// What holds after every step of a fencer. No message of a peer and no request of a client can
/// break it, because every fencer gets the same messages and all of them would abort together.
namespace systole::fencing {

/// Whether the operation's plan can be followed from its cursor to its end. An operation from a
/// peer must pass this before it enters the state.
bool is_consistent(const Operation& operation);

/// Aborts the process if the state contradicts itself.
void check_invariants(const State& state);

/// Whether the event can prove that a device has done its work. Ask before the step.
bool can_prove_success(const State& state, const Event& event);

/// Whether the effects tell the other fencers that a device has done its work. The result of a step
/// that may fail says nothing about the target, so it does not count.
bool announces_success(const State& state, const Effects& effects);

}  // namespace systole::fencing
