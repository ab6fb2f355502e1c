#pragma once

#include "tests/simulation/blueprint.h"

namespace systole::simulation {

/// Makes the resources more like those of `systole service add`: some are stateless, groups have an
/// address and a health check, and some prefer a node or avoid another resource.
void add_service_traits(Random& random, Blueprint& blueprint);

}  // namespace systole::simulation
