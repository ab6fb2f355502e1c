#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "policy/view/view.h"

/// Everything that Systole can find wrong with a cluster. The rows are in rows.inc.
namespace systole::crmd::health {

/// An error risks data or an outage at the next failure. A warning makes one more likely or longer.
/// A problem that takes a service down is an error, whatever its row says.
enum class Severity : std::uint8_t { kWarning, kError };

/// When the alert agents and the history learn of a finding.
enum class Alert : std::uint8_t {
  kNever,      ///< it follows from planned work, or does not degrade the cluster
  kAsEvent,    ///< the event with which it begins has an alert, and is in the history
  kAtOnce,     ///< no planned work causes it, so it is also announced in maintenance
  kSoon,       ///< the observer has already waited for it to last
  kIfLasting,  ///< after the time that an ordinary recovery takes
};

enum Trait : std::uint16_t {
  kNeedsPerson = 1 << 0,    ///< the cluster waits until somebody acts
  kIsEvent = 1 << 1,        ///< its time is that of an event, and not the start of a state
  kOfSettings = 1 << 2,     ///< it can be judged in a configuration that has never run
  kNeedsWholeCib = 1 << 3,  ///< it concludes something from what is absent in the CIB
  kOfAnyNode = 1 << 4,      ///< it remains one problem if another node reports it too, or instead
  kOfRedundancy = 1 << 5,   ///< it is normal while only one node may run services
  kOfTransitions = 1 << 6,  ///< it is normal while a service starts, stops or moves
  kOfGuard = 1 << 7,        ///< it can be seen only while the guards report
  kOfCopy = 1 << 8,         ///< it can be seen only while a copy of the mirror reports
  kOfMount = 1 << 9,        ///< it can be seen only while the mirror is mounted
};

struct Row {
  /// Who finds it. The rows of the status and of the observer degrade the cluster.
  enum class Source : std::uint8_t { kStatus, kObserver, kCheck };

  std::string_view id;  ///< the status and the metrics spell it with underscores
  Source source = Source::kCheck;
  Severity severity = Severity::kWarning;
  Alert alert = Alert::kNever;
  int traits = 0;
  std::string_view risk{};    ///< empty for advice, whose function words it
  std::string_view repair{};  ///< for a problem that has no advice of its own
  /// Set for Source::kStatus. `view` has the problems of the earlier rows.
  std::vector<policy::view::Problem> (*find)(const policy::view::View& view) = nullptr;

  bool has(Trait trait) const { return (traits & trait) != 0; }
};

std::span<const Row> table();

/// Null for an unknown id, which a later release may have stored.
const Row* find_row(std::string_view id);

}  // namespace systole::crmd::health
