#pragma once

#include <cstdint>

/// Which of two nodes should survive a split. The fencer's turns, the witness's guard and the
/// predictions all use this. A wrong answer can choose the wrong winner, but never two.
namespace systole::model {

/// What one active resource adds to its node's weight.
constexpr int weight_of_resource(bool is_promoted) {
  return is_promoted ? 2 : 1;
}

/// Whether the first node goes before the second. Of two with equal weights, the lower key wins.
template <typename Key>
bool runs_more(std::int64_t weight, const Key& key, std::int64_t other_weight,
               const Key& other_key) {
  return weight != other_weight ? weight > other_weight : key < other_key;
}

}  // namespace systole::model
