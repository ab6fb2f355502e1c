#include "crmd/cli/check/suggestions.h"

#include "lib/base/strings.h"
#include "lib/model/failure_policy.h"

namespace systole::crmd::check_command {

std::vector<std::string> list_suggestions(const Facts& facts) {
  std::vector<std::string> suggestions;
  std::vector<std::string_view> without_policy;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    const auto value = resource.meta.find(model::kFailurePolicy);
    if (!value) {
      if (!resource.internal) without_policy.push_back(resource.base_id);
    } else if (!base::equal_ignoring_case(*value, model::kRetryPolicy) &&
               !base::equal_ignoring_case(*value, model::kPacemakerPolicy)) {
      suggestions.push_back(base::cat("The failure-policy '", *value, "' of ", resource.base_id,
                                      " is unknown and has no effect. Use retry or pacemaker."));
    }
  }
  if (without_policy.empty() || !facts.whole_cib) return suggestions;
  const std::size_t more = without_policy.size() - 1;
  suggestions.push_back(
      base::cat(without_policy.front(), more > 0 ? base::cat(" and ", more, " more have") : " has",
                " no failure-policy and may stay stopped after a short fault. To keep trying, run: "
                "crm_attribute --type rsc_defaults --name failure-policy --update retry"));
  return suggestions;
}

}  // namespace systole::crmd::check_command
