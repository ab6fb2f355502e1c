#pragma once

#include "crmd/what_if/baseline.h"

namespace systole::crmd::what_if {

/// Predicts one failure. Several threads may call it with the same baseline.
Scenario simulate(const Baseline& baseline, const Failure& failure);

}  // namespace systole::crmd::what_if
