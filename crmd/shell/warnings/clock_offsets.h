#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "lib/model/node_warnings.h"

namespace systole::crmd {

/// How far the clock of a node is ahead of that of the node which asked.
struct ClockReading {
  std::string node;
  std::chrono::milliseconds offset{};
  std::chrono::milliseconds error{};  ///< the true offset is at most this far away
};

/// The clocks that certainly differ from the median clock by a quarter of a second or more. A
/// slow network or node only widens the errors, so it causes no warning. An entry of `shown` stays
/// as it is until its offset has clearly changed.
std::vector<model::ClockOffset> find_clock_offsets(std::vector<ClockReading> readings,
                                                   const std::vector<model::ClockOffset>& shown);

}  // namespace systole::crmd
