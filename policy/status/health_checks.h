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

/// The first program of its group that a check of `--check` follows. Addresses and mounts are no
/// programs. This stands in for the meta attribute `container`, whose value other tools would have
/// to keep up to date.
std::optional<RscId> first_checked_program(const Status& status, RscId check);

/// What restarts after a failure of a resource that has a launcher. That is the launcher, except
/// after the first failure of a check on the node. Then it is only the last program before the
/// check, so that a web server restarts before its database does.
RscId restarted_for(const Status& status, RscId failed, NodeId node);

/// A failed check stops before its container, and that stop ends its failure. A plan that is made
/// between the two stops must still restart the container. Call this after reading all histories.
void keep_restarts_of_checked_services(Status& status);

}  // namespace systole::policy
