#include "agents/native/lvs/table/health.h"

namespace systole::lvs {

std::string_view to_string(HealthState state) {
  switch (state) {
    case HealthState::kUp:
      return "up";
    case HealthState::kRecovering:
      return "recovering";
    case HealthState::kDown:
      return "down";
    case HealthState::kUnknown:
      break;
  }
  return "unknown";
}

Health after_verdict(Health health, const Check& check, const Verdict& verdict,
                     std::chrono::steady_clock::time_point now) {
  if (verdict.outcome != Outcome::kPassed) health.reason = verdict.reason;
  if (verdict.outcome == Outcome::kInconclusive) return health;
  if (verdict.outcome == Outcome::kFailed) {
    if (health.state == HealthState::kUp && ++health.streak < check.fall) return health;
    return {.state = HealthState::kDown, .reason = verdict.reason};
  }
  if (health.state == HealthState::kDown) {
    health.state = HealthState::kRecovering;
    health.recovering_since = now;
  }
  if (health.state == HealthState::kRecovering &&
      (++health.streak < check.rise || now - health.recovering_since < check.reentry)) {
    return health;
  }
  return {.state = HealthState::kUp};
}

Health health_of(const RealServer& server, const HealthMap& checks) {
  Health worst{.state = HealthState::kUp};
  for (const Check& check : server.checks) {
    const auto found = checks.find(check);
    const Health health = found == checks.end() ? Health() : found->second;
    if (health.state > worst.state || (health.state == worst.state && worst.reason.empty())) {
      worst = health;
    }
  }
  return worst;
}

}  // namespace systole::lvs
