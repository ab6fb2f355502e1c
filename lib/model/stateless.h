#pragma once

#include "lib/model/agent_traits.h"

namespace systole::model {

/// The facts about a primitive that can cancel its meta-attribute `stateless`.
struct StatelessCandidate {
  AgentTraits traits;
  bool is_instance = false;  ///< it is inside a clone or a bundle
  bool migrates = false;     ///< it has allow-migrate=true
  bool is_node = false;      ///< it runs a guest node, or connects to a remote one
};

/// Whether `stateless=true` has an effect. If so, the default of `requires` is "nothing", and the
/// primitive is stateless unless it still requires fencing. The interlock's replicated rules use
/// this and AgentTraits::shares_data, so a change of either needs a new protocol level.
inline bool may_be_stateless(const StatelessCandidate& candidate) {
  const AgentTraits& traits = candidate.traits;
  if (traits.shares_data || traits.is(AgentRole::kFenceDevice) || candidate.is_node) return false;
  if (candidate.is_instance) return traits.is(AgentRole::kCheck) || traits.is(AgentRole::kReach);
  return !candidate.migrates;
}

}  // namespace systole::model
