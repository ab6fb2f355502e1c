#pragma once

#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Makes one operation of a healed cluster very slow. While it runs, an unrelated service fails or
/// loses its node, and must run again before that operation ends. Returns false if the cluster has
/// no such pair of resources, or cannot survive the loss.
bool check_recovery_does_not_wait(Installation& installation);

}  // namespace systole::simulation
