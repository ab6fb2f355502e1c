#pragma once

#include "lib/base/strings.h"
#include "lib/daemon/environment.h"

namespace systole::daemon {

/// Whether this node records a history. SYSTOLE_HISTORY=no switches that off.
inline bool records_history() {
  return base::parse_bool(environment("SYSTOLE_HISTORY")).value_or(true);
}

}  // namespace systole::daemon
