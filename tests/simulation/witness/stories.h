#pragma once

#include <cstddef>
#include <cstdint>

#include "tests/simulation/witness/pair.h"

namespace systole::simulation {

/// A story is a sequence of faults and of an administrator's actions that chance would seldom
/// produce. Its times are random.
inline constexpr std::size_t kStories = 10;

/// Runs the story with the number `seed % kStories` on a settled cluster, and settles it again.
void run_story(WitnessPair& pair, std::uint64_t seed);

}  // namespace systole::simulation
