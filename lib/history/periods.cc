#include "lib/history/periods.h"

#include <algorithm>

namespace systole::history {

Coverage merged(std::vector<Period> periods) {
  std::ranges::sort(periods);
  Coverage out;
  for (const Period& period : periods) {
    if (period.end < period.begin) continue;
    if (!out.empty() && period.begin <= out.back().end) {
      out.back().end = std::max(out.back().end, period.end);
    } else {
      out.push_back(period);
    }
  }
  return out;
}

std::vector<Period> uncovered(Period period, const Coverage& coverage, Milliseconds shortest) {
  std::vector<Period> out;
  const auto add = [&](Time end) {
    if (end > period.begin && end - period.begin >= shortest) out.push_back({period.begin, end});
  };
  for (const Period& covered : coverage) {
    add(std::min(covered.begin, period.end));
    period.begin = std::max(period.begin, covered.end);
  }
  add(period.end);
  return out;
}

}  // namespace systole::history
