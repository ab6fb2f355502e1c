#pragma once

#include <vector>

#include "lib/history/source.h"

namespace systole::history {

/// Sorts the periods and joins those that touch or overlap.
Coverage merged(std::vector<Period> periods);

/// The parts of `period` outside `coverage` that are at least `shortest` long.
std::vector<Period> uncovered(Period period, const Coverage& coverage, Milliseconds shortest);

/// The parts of `periods` outside `removed`.
Coverage without(const Coverage& periods, const Coverage& removed);

Milliseconds total_length(const Coverage& periods);

}  // namespace systole::history
