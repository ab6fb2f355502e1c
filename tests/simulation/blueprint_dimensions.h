#pragma once

#include "tests/simulation/blueprint.h"
#include "tests/simulation/options.h"
#include "tests/simulation/random.h"

namespace systole::simulation {

/// Draws the dimensions of a run, and adds what they need to a basic blueprint.
void add_dimensions(const Options& options, Random& random, Blueprint& blueprint);

}  // namespace systole::simulation
