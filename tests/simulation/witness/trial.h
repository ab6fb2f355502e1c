#pragma once

#include "tests/simulation/cluster.h"

namespace systole::simulation {

/// Runs two nodes with mirrors and a witness: first through one fault, which the services must
/// survive, and then through several that overlap. doc/internals/simulation.md has the promises.
Verdict run_witness_trial(const Options& options);

}  // namespace systole::simulation
