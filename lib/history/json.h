#pragma once

#include <string>

#include "lib/history/query.h"

namespace systole::history {

enum class JsonLayout : std::uint8_t { kIndented, kOneLine };

/// The report as schemas/api/history-1.schema.json describes it, with a final newline. The result
/// is always valid UTF-8: invalid bytes become U+FFFD.
std::string report_json(const Report& report, JsonLayout layout = JsonLayout::kIndented);

}  // namespace systole::history
