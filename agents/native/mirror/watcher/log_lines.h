#pragma once

#include <string_view>

#include "agents/native/mirror/core/copy.h"

namespace systole::mirror {

/// Logs what an administrator needs to understand an outage afterwards.
void log_changes(std::string_view mirror, const Decision& before, const Decision& after);

}  // namespace systole::mirror
