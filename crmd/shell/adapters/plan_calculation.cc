#include "crmd/shell/adapters/plan_calculation.h"

#include <utility>

#include "lib/base/log.h"
#include "policy/plan.h"

namespace systole::crmd {

CalculatedPlan calculate_plan(const model::Snapshot& snapshot) {
  policy::Plan plan = policy::plan(snapshot);
  std::vector<history::DecisionStep> steps;
  for (const policy::SummaryLine& line : plan.summary) {
    base::log(base::LogLevel::kNotice, "Plan: ", line.verb, " ", line.subject,
              line.details.empty() ? "" : " ", line.details, line.reason.empty() ? "" : " because ",
              line.reason, line.blocked ? " (blocked)" : "");
    steps.push_back(
        {line.verb, line.subject, line.origin, line.destination, line.reason, line.blocked});
  }
  return {std::move(plan.graph), std::move(steps)};
}

}  // namespace systole::crmd
