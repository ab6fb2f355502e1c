#pragma once

#include <chrono>
#include <string_view>

namespace systole::model {

/// Has an empty file for each unit that somebody has stopped on request (decision 0073), with the
/// unit's name, and a file for each Compose project whose engine was stopped. Whoever waits for the
/// end of a pause keeps renewing the time of its file.
inline constexpr std::string_view kPausesFolder = "/run/systole-pauses-1";
/// Nobody looks after a pause whose file is older.
inline constexpr std::chrono::seconds kPauseLifetime{60};

}  // namespace systole::model
