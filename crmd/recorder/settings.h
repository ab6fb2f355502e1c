#pragma once

#include "lib/history/retention.h"

namespace systole::recorder {

/// The limits from SYSTOLE_HISTORY_DAYS and SYSTOLE_HISTORY_MIB. A value that is not a number in
/// range is logged, and the default is used.
history::Limits limits_from_environment();

}  // namespace systole::recorder
