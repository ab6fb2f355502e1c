#pragma once

#include "lib/base/result.h"

namespace systole::witness {

/// Runs the guard. It returns only if it cannot start, and exits with 100 when the witness has been
/// removed. It needs no handler for signals, because it may be killed at any moment.
base::Error run_guard();

}  // namespace systole::witness
