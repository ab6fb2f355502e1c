#pragma once

#include <vector>

#include "crmd/admin/services/kind.h"

/// Compares the members that words ask for with those that a service has.
namespace systole::crmd::services {

/// What the words ask for, in the order of a new service. Errors: kUsage.
base::Result<Wishes> plan_wishes(const std::string& service, const Words& words);

/// How well a member fits a wish. Each degree implies the later ones.
enum class Fit : std::uint8_t {
  kExact,
  kFulfilled,  ///< it also has optional parameters that the wish lacks
  kSameThing,  ///< such as the same address with another prefix
  kAdaptable,  ///< other parameters would make it the wanted member
  kNone,
};

Fit fit_of(const Wish& wish, const Member& member);

/// For each wish, the member that fits best and at least as well as `worst`, or null. No member
/// appears twice.
std::vector<const Member*> match_wishes(const Wishes& wishes, const Service& service, Fit worst);

/// The member that fulfils the wish: `present` with other parameters, or a new one if that is null.
/// Errors: kUsage for a mask that stands for no secret of `present`.
base::Result<Member> fulfil(const std::string& service, const Wish& wish, const Member* present);

}  // namespace systole::crmd::services
