#pragma once

#include "crmd/what_if/report.h"

namespace systole::crmd::what_if {

/// The report with one entry for each service, which has the worst effect among its resources. A
/// companion counts only if it has an outage, and keeps its own entry if its service does not run.
Report by_service(const Report& report);

}  // namespace systole::crmd::what_if
