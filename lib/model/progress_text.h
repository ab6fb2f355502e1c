#pragma once

#include <cstdint>
#include <string>

namespace systole::model {

/// The rate of long work in KiB for each second, and its remaining time: "45 MiB/s, 12 min left".
std::string progress_text(std::int64_t rate_kib, std::int64_t seconds_left);

}  // namespace systole::model
