#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "lib/base/strings.h"

/// The names of the retry policy (decision 0050).
namespace systole::model {

/// The meta-attribute, and its values.
inline constexpr std::string_view kFailurePolicy = "failure-policy";
inline constexpr std::string_view kRetryPolicy = "retry";
inline constexpr std::string_view kPacemakerPolicy = "pacemaker";

/// Every operation of a resource with the policy has this parameter, with the value kRetryPolicy.
inline constexpr std::string_view kFailurePolicyParameter = "CRM_meta_failure_policy";

/// A resource that has not failed for so long has recovered.
inline constexpr std::int64_t kFadeSeconds = 300;

inline constexpr std::string_view kStreakSuffix = "#streak_0";

/// The node attribute that counts the failures of a resource on the node since the resource last
/// worked anywhere. It is not a time, but with this prefix every release and tool hides it and
/// clears it together with the fail count.
inline std::string streak_attribute(std::string_view resource) {
  return base::cat("last-failure-", resource, kStreakSuffix);
}

}  // namespace systole::model
