#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "policy/plan.h"

namespace systole::crmd::facts {

/// Something that keeps a resource, or its promoted role, off a node.
struct Restriction {
  enum class Kind : std::uint8_t {
    kChosen,     ///< the administrator has configured or accepted it
    kLeftover,   ///< a constraint of a move or ban that does not expire
    kMissing,    ///< a probe has not found the software
    kAttribute,  ///< a rule on a transient attribute, or the node's health
    kFailure,    ///< a failure or an outdated copy, which is a problem of its own
    kPossible,   ///< only a plan shows whether it has an effect
  };

  Kind kind = Kind::kChosen;
  policy::NodeId node;
  std::string_view resource{};  ///< a configured id
  std::string_view constraint{};
  bool bars_only_promotion = false;
};

/// The rule of `systole check` for Restriction::Kind::kLeftover.
inline constexpr std::string_view kLeftoverRule = "leftover-constraint";

/// The restrictions of each top-level resource and its members, indexed by RscId. They refer to
/// the plan's text. `accepted` is the value of check-ignore.
std::vector<std::vector<Restriction>> find_restrictions(const policy::Plan& plan,
                                                        std::string_view accepted);

}  // namespace systole::crmd::facts
