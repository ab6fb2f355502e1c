#pragma once

#include "tests/simulation/cluster.h"

namespace systole::simulation {

/// Runs two nodes with mirrors and a witness: first through one fault, which the services must
/// survive, then through a story, and then through several faults that overlap.
/// doc/internals/simulation.md has the promises.
Verdict run_witness_trial(const Options& options);

}  // namespace systole::simulation
