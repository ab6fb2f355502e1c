#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "policy/status/status.h"
#include "policy/view/view.h"

/// Whether the standbys are ready, from the planner's answers and the observers' reports.
namespace systole::policy::view {

/// With a service's name, the entry of check-ignore that accepts every kNoFailover of it.
inline constexpr std::string_view kNoFailoverRule = "no-failover";

/// What the planner would do with a service after the loss of its node.
struct Takeover {
  enum class Verdict : std::uint8_t { kUnknown, kSurvives, kStops };

  Verdict verdict = Verdict::kUnknown;
  /// The other online nodes from which no constraint bans it, also the drained ones.
  std::vector<NodeId> candidates{};
  /// Those of them to which it could go now.
  std::vector<NodeId> standbys{};
  /// The administrator wants it on this node only, or has accepted that.
  bool is_tied = false;
  /// Why it stops, unless that is intended or another problem says so.
  std::vector<Finding> causes{};
};

/// Sets Service::standby and View::findings. `takeovers` has one entry for
/// each service, which is absent if the service does not run. `view` has View::accepted.
void add_readiness(const Status& status, const std::vector<std::optional<Takeover>>& takeovers,
                   View& view);

}  // namespace systole::policy::view
