#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "lib/model/readiness.h"

namespace systole::observer {

/// An administrator who changes one node and then the other should get no alert.
inline constexpr std::chrono::seconds kConfirmationTime{50};
inline constexpr std::size_t kMostPublishedFindings = 12;

/// Decides which findings a node publishes.
class ReportFilter {
 public:
  using Time = std::chrono::milliseconds;

  /// The findings of `published`, an earlier process's report, need no new confirmation.
  explicit ReportFilter(const model::ReadinessReport& published = {});

  /// Removes the accepted findings, those inside a folder that has one, and those beyond the
  /// limit. A service's finding that is younger than kConfirmationTime only makes it incomplete.
  /// `now` is the time since the boot.
  model::ReadinessReport apply(model::ReadinessReport report, std::string_view accepted, Time now);

 private:
  std::map<std::string, Time> due_;  ///< when each present finding is confirmed
};

}  // namespace systole::observer
