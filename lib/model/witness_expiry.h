#pragma once

#include <chrono>

namespace systole::model {

/// The status and the alerts warn this long before a certificate for the witness ends.
inline constexpr std::chrono::days kWitnessExpiryWarning{30};

}  // namespace systole::model
