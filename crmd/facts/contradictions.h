#pragma once

#include "policy/status/status.h"
#include "policy/view/view.h"

namespace systole::crmd::facts {

/// Adds a finding for each service whose configuration contradicts itself in a way that crmsh, pcs
/// and the schema accept: its orders form a cycle, or another resource manages its unit or its
/// address too. `view` was built from `status`, and add_readiness() has run.
void add_contradictions(const policy::Status& status, policy::view::View& view);

}  // namespace systole::crmd::facts
