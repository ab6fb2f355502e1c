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

/// Each failure of a check restarts its service once, and only on the node where it has failed.
/// That also holds if the check has stopped since. Call this after reading all histories.
void restart_checked_services(Status& status);

}  // namespace systole::policy
