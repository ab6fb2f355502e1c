#pragma once

#include <cstdlib>

namespace systole::tests {

/// Whether this is a run of the long tests, which try all seeds of a random test.
inline bool tries_all_seeds() {
  return std::getenv("SYSTOLE_ALL_SEEDS") != nullptr;
}

/// How many seeds a random test tries: `few` by default, and `all` in the long tests.
/// `systole_long_test` in CMake registers the long run.
inline unsigned seed_count(unsigned few, unsigned all) {
  return tries_all_seeds() ? all : few;
}

}  // namespace systole::tests
