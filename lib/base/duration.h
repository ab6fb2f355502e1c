#pragma once

#include <chrono>
#include <string_view>

#include "lib/base/result.h"

namespace systole::base {

using Milliseconds = std::chrono::milliseconds;

/// Reads a duration in the CIB. Text that intended_duration() can read has that value. Pacemaker
/// also accepts other text that begins with a number and a unit, such as "5sx" or "1m30", and
/// ignores the rest. Stored values of that kind keep this reading, because the default that would
/// replace them can be much shorter; crm_verify warns of them. Text from a command line belongs to
/// text::parse_strict_duration(), which refuses it.
Result<Milliseconds> parse_duration(std::string_view text);

}  // namespace systole::base
