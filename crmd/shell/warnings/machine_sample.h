#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "lib/model/impairments.h"

namespace systole::crmd {

/// One look at the node. The counters are totals, so only their growth means something.
struct MachineSample {
  model::Impairments evident{};  ///< those that need no comparison with an earlier sample
  std::chrono::nanoseconds ran{};
  std::chrono::nanoseconds waited{};  ///< for a processor
  std::uint64_t retransmissions = 0;
};

/// Fills in all but the retransmissions. `run` is the daemons' folder in /run. The times are those
/// of the main thread and the calling one: the pressure of the whole machine would also report a
/// load that does not delay the controller.
MachineSample sample_machine(const std::string& run);

/// For what percentage of the last ten seconds all tasks were stalled, according to the text of a
/// file in /proc/pressure. Zero if it does not say.
int stalled_percent(std::string_view pressure);

}  // namespace systole::crmd
