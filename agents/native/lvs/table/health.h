#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "agents/native/lvs/table/config.h"

namespace systole::lvs {

/// From best to worst. A server is in the worst state of its checks.
enum class HealthState : std::uint8_t {
  kUp,
  kUnknown,     ///< the check has had no result yet
  kRecovering,  ///< it passes again, but check_rise or the re-entry time has not been reached
  kDown,
};

/// "up", "unknown", "recovering" or "down".
std::string_view to_string(HealthState state);

enum class Outcome : std::uint8_t {
  kPassed,
  kFailed,
  kInconclusive,  ///< the director could not run the check, which says nothing about the server
};

/// The result of one run of a check.
struct Verdict {
  Outcome outcome = Outcome::kPassed;
  std::string reason{};  ///< empty if it passed
};

/// What the results of one check add up to.
struct Health {
  HealthState state = HealthState::kUnknown;
  /// Consecutive failures while it is up, or consecutive passes while it is recovering.
  std::uint32_t streak = 0;
  std::chrono::steady_clock::time_point recovering_since{};
  std::string reason{};  ///< of the last run that did not pass; empty once it is up and passes
};

using HealthMap = std::map<Check, Health>;

/// Adds a result. The first result decides at once, whatever check_fall, check_rise and the
/// re-entry time say, so that a director that has just started has a usable table.
Health after_verdict(Health health, const Check& check, const Verdict& verdict,
                     std::chrono::steady_clock::time_point now);

/// The health of the server's worst check. A check that is not in `checks` is unknown.
Health health_of(const RealServer& server, const HealthMap& checks);

}  // namespace systole::lvs
