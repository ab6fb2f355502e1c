#include "crmd/shell/adapters/plan_calculation.h"

#include <utility>

#include "lib/base/log.h"
#include "policy/graph/waiting.h"
#include "policy/plan.h"

namespace systole::crmd {

CalculatedPlan calculate_plan(const model::Snapshot& snapshot) {
  policy::Plan plan = policy::plan(snapshot);
  std::vector<history::DecisionStep> steps;
  std::vector<std::string> held;
  const policy::Waiting waiting(*plan.status, plan.graph);
  for (const policy::SummaryLine& line : plan.summary) {
    // The plan that really starts it will record the step.
    const model::Wait* wait = line.verb.starts_with("Fence") ? nullptr : waiting.of_resource(line);
    if (wait != nullptr) {
      held.push_back(line.subject);
      base::log(base::LogLevel::kInfo, "Plan: ", line.verb, " ", line.subject, " waits for ",
                model::describe(*wait));
      continue;
    }
    base::log(base::LogLevel::kNotice, "Plan: ", line.verb, " ", line.subject,
              line.details.empty() ? "" : " ", line.details, line.reason.empty() ? "" : " because ",
              line.reason, line.blocked ? " (blocked)" : "");
    steps.push_back(
        {line.verb, line.subject, line.origin, line.destination, line.reason, line.blocked});
  }
  return {std::move(plan.graph), std::move(steps), std::move(held)};
}

}  // namespace systole::crmd
