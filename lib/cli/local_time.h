#pragma once

#include <cstdint>
#include <string>

#include "lib/base/calendar.h"

/// Instants, in seconds since the epoch, as the user of a tool sees them: in the zone that TZ or
/// the machine names.
namespace systole::cli {

/// With the offset that local time has at that instant.
base::Timestamp local_time(std::int64_t seconds);
base::Timestamp local_now();

/// "Sat Nov 21 12:00:00 2026"; the number itself where it is beyond every calendar.
std::string local_time_text(std::int64_t seconds);

/// "2026-11-21 12:00:00 +01:00", or "2026-11-21 11:00:00Z"; the number as above.
std::string sortable_time_text(std::int64_t seconds);

}  // namespace systole::cli
