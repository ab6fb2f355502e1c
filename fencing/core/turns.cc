#include "fencing/core/turns.h"

#include <algorithm>
#include <tuple>

#include "lib/base/strings.h"
#include "lib/model/survivor.h"

namespace systole::fencing {

int first_turn(Standing standing, bool has_lower_id) {
  // Only one node needs to know who serves: it goes before or after its peer's first turn.
  if (!has_lower_id) return standing <= Standing::kIdle ? 1 : 3;
  if (standing == Standing::kServing) return 0;
  return standing == Standing::kDrained ? 4 : 2;
}

std::string preferred_survivor(const std::vector<Contender>& nodes) {
  const auto best = std::ranges::min_element(nodes, [](const Contender& a, const Contender& b) {
    return a.is_drained != b.is_drained ? b.is_drained
                                        : model::runs_more(a.weight, a.id, b.weight, b.id);
  });
  return best == nodes.end() || best->is_drained ? std::string() : best->name;
}

Standing standing_of(const std::vector<Contender>& nodes, std::string_view node) {
  if (base::equal_ignoring_case(preferred_survivor(nodes), node)) return Standing::kServing;
  const bool is_drained = std::ranges::any_of(nodes, [&](const Contender& each) {
    return each.is_drained && base::equal_ignoring_case(each.name, node);
  });
  return is_drained ? Standing::kDrained : Standing::kIdle;
}

Schedule make_schedule(std::chrono::milliseconds property, const Schedule& needs) {
  // Even with short turns, the device needs time for its first answer.
  constexpr std::chrono::milliseconds kShortestLeadTime{4000};
  if (property.count() == 0) return {};
  return {.lead = std::max({property / 2, kShortestLeadTime, needs.lead}),
          .turn = std::max(property, needs.turn)};
}

}  // namespace systole::fencing
