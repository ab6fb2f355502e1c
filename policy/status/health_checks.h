#pragma once

#include "lib/model/agent_traits.h"
#include "policy/status/status.h"

namespace systole::policy {

/// Whether the resource is a check of `service add --check` or `--needs`. Those only observe, and
/// run on the node itself even if they name a container.
inline bool is_health_check(const Resource& resource) {
  const model::AgentTraits traits = model::traits_of(resource.agent);
  return traits.is(model::AgentRole::kCheck) || traits.is(model::AgentRole::kReach);
}

/// A failed check stops before its container, and that stop ends its failure. A plan that is made
/// between the two stops must still restart the container. Call this after reading all histories.
void keep_restarts_of_checked_services(Status& status);

}  // namespace systole::policy
