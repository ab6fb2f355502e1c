#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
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
  /// limit. A service's finding that is not yet confirmed only makes it incomplete.
  /// `now` is the time since the boot.
  model::ReadinessReport apply(model::ReadinessReport report, std::string_view accepted, Time now);

 private:
  /// A finding that has lasted confirms the younger ones too. Whoever reads its alert would
  /// otherwise see "ok" for services that are known to differ.
  void confirm(const model::ReadinessReport& report, std::string_view accepted, Time now);

  /// When each present finding will be confirmed; nothing once it is.
  std::map<std::string, std::optional<Time>> due_;
};

}  // namespace systole::observer
