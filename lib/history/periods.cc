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
  auto covered = std::ranges::lower_bound(coverage, period.begin, {}, &Period::end);
  for (; covered != coverage.end() && covered->begin < period.end; ++covered) {
    add(covered->begin);
    period.begin = std::max(period.begin, covered->end);
  }
  add(period.end);
  return out;
}

Coverage without(const Coverage& periods, const Coverage& removed) {
  Coverage rest;
  for (const Period& period : periods) {
    for (const Period& part : uncovered(period, removed, {})) rest.push_back(part);
  }
  return rest;
}

Milliseconds total_length(const Coverage& periods) {
  Milliseconds sum{};
  for (const Period& period : periods) sum += period.end - period.begin;
  return sum;
}

}  // namespace systole::history
