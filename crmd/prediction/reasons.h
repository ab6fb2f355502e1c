#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "policy/plan.h"
#include "policy/view/view.h"

/// Short clauses that say why a plan does something. They can follow the word "because".
namespace systole::crmd::prediction {

/// Puts the planner's reason of an action into words: "db cannot start" for "unrunnable db start".
std::string planner_reason(std::string_view reason);

/// The resource with the target-role Stopped that blocks the start of `rsc`, directly or through
/// others.
std::optional<std::string> stopped_dependency(const policy::Plan& plan, policy::RscId rsc);

/// Why `node` cannot take any resource: "node1 is drained". Nothing if it can.
std::optional<std::string> unavailability(const policy::Plan& plan, policy::NodeId node);

/// What excludes a resource from a node.
struct Exclusion {
  std::string clause;          ///< "constraint ban-web bans it from node2"
  bool is_dependency = false;  ///< it must run with a resource that is elsewhere or down
};

/// Nothing if the resource may run on `node`, or if the plan has not kept its reasons.
std::optional<Exclusion> exclusion(const policy::Plan& plan, policy::RscId rsc,
                                   policy::NodeId node);

/// Why `plan` contains `action`. Never empty.
std::string step_reason(const policy::Plan& plan, const policy::view::PlannedAction& action);

}  // namespace systole::crmd::prediction
