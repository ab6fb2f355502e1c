#pragma once

#include <chrono>
#include <ctime>

namespace systole::process {

/// Includes the time in which the machine was suspended, unlike std::chrono::steady_clock.
inline std::chrono::milliseconds time_since_boot() {
  timespec time{};
  clock_gettime(CLOCK_BOOTTIME, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::milliseconds(time.tv_nsec / 1000000);
}

}  // namespace systole::process
