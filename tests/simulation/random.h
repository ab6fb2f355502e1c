#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

namespace systole::simulation {

/// A stream of numbers that its seed determines, the same on every machine (SplitMix64).
/// Draw in at most one argument of a call: compilers evaluate arguments in different orders.
class Random {
 public:
  explicit Random(std::uint64_t seed) : state_(seed) {}

  std::uint64_t next() {
    std::uint64_t z = (state_ += 0x9e3779b97f4a7c15U);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9U;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebU;
    return z ^ (z >> 31);
  }
  /// From `low` to `high`, both included.
  std::int64_t between(std::int64_t low, std::int64_t high) {
    return low + static_cast<std::int64_t>(next() % static_cast<std::uint64_t>(high - low + 1));
  }
  std::chrono::microseconds between(std::chrono::microseconds low, std::chrono::microseconds high) {
    return std::chrono::microseconds(between(low.count(), high.count()));
  }
  /// An element of a vector that is not empty.
  template <typename T>
  const T& one_of(const std::vector<T>& choices) {
    return choices[next() % choices.size()];
  }
  /// True in `percent` of 100 cases.
  bool chance(int percent) { return between(0, 99) < percent; }

 private:
  std::uint64_t state_;
};

}  // namespace systole::simulation
