#include "fencing/core/turns.h"

#include <algorithm>

namespace systole::fencing {

int first_turn(Standing standing, bool has_lower_id) {
  // Only one node needs to know who serves: it goes before or after its peer's first turn.
  if (!has_lower_id) return standing <= Standing::kIdle ? 1 : 3;
  if (standing == Standing::kServing) return 0;
  return standing == Standing::kDrained ? 4 : 2;
}

std::chrono::milliseconds turn_begins(int turn, std::chrono::milliseconds length) {
  // Even with short turns, the device needs time for its first answer.
  constexpr std::chrono::milliseconds kShortestLeadTime{4000};
  return std::max(length / 2, kShortestLeadTime) + turn * length;
}

}  // namespace systole::fencing
