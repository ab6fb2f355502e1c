#pragma once

#include <string>

#include "lib/model/readiness.h"

namespace systole::observer {

/// Makes the standbys of all services unknown, unless they have a finding. Keeps an earlier reason.
inline void add_gap(const std::string& reason, model::ReadinessReport& report) {
  for (model::ServiceReadiness& service : report.services) {
    service.is_complete = false;
    if (service.gap.empty()) service.gap = reason;
  }
}

}  // namespace systole::observer
