#pragma once

#include "policy/status/status.h"

namespace systole::policy {

/// The fail counts of the retry policy that have expired in `status`, but must stay. Their age is
/// no sign of a repair, so a ban ends with time only if that interrupts nothing that works.
FailCountIds failures_to_keep(const Status& status);

}  // namespace systole::policy
