#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/wire/alert_event.h"

namespace systole::crmd {

/// A new value of the attribute with a model::WitnessReport. An absent report is empty.
struct WitnessReportChange {
  std::string node;
  std::string node_id;
  std::string_view before;
  std::string_view after;
  std::string_view of_peer{};
};

/// One alert when a trouble or a hold begins, and one when it ends. A trouble that both nodes
/// report begins with the first of them and ends with the last.
std::vector<ConfigurationAlert> witness_alerts(const WitnessReportChange& change);

/// Reminds once a day of a certificate that expires soon or has expired.
class ExpiryReminder {
 public:
  /// The text of the alert that is due for this node's `report`, if any.
  std::optional<std::string> remind(std::string_view report, std::chrono::sys_seconds now);

 private:
  std::optional<std::chrono::sys_seconds> last_;
};

}  // namespace systole::crmd
