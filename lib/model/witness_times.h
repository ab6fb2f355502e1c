#pragma once

#include <chrono>

namespace systole::model {

/// A node may serve for this long after a question that the peer or the witness has confirmed.
inline constexpr std::chrono::seconds kWitnessLease{4};
/// A node that may go on alone waits for the peer's lease and this margin.
inline constexpr std::chrono::seconds kWitnessMargin{2};
/// The node that runs less asks for the record this much later.
inline constexpr std::chrono::seconds kWitnessHeadStart{1};

}  // namespace systole::model
