#pragma once

#include <cstdlib>

namespace systole::tests {

/// How many seeds a random test tries: `few` by default, and `all` in the long tests.
/// `systole_long_test` in CMake registers the long run.
inline unsigned seed_count(unsigned few, unsigned all) {
  return std::getenv("SYSTOLE_ALL_SEEDS") == nullptr ? few : all;
}

}  // namespace systole::tests
