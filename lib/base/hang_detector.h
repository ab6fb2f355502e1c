#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "lib/base/duration.h"

namespace systole::base {

/// For how long a daemon that is slow but advances is waited for, by its supervisor and its peers.
inline constexpr Milliseconds kSlowDaemonLimit = std::chrono::minutes(5);

/// What the kernel reports about a thread. The times count from its start.
struct ThreadActivity {
  enum class State : std::uint8_t {
    kAsleep,           ///< or stopped, or gone
    kRunnable,         ///< it runs or waits for a processor
    kUninterruptible,  ///< it waits for a page, a disk, or a child that it is starting
    kUnknown,          ///< the observer has no descriptor or memory to find out
  };
  State state = State::kAsleep;
  std::chrono::nanoseconds ran{};
  std::chrono::nanoseconds waited{};  ///< for a processor
};

/// Tells a thread that hangs from one that is starved or busy. Use a new detector whenever the
/// thread has answered.
class HangDetector {
 public:
  /// A thread that uses `processor_budget` without an answer is in an endless loop.
  explicit HangDetector(Milliseconds processor_budget) : budget_(processor_budget) {}

  /// Call it for each check that the thread has missed. `now` is steady time. Returns true if the
  /// thread has not run during five checks (twenty while it is uninterruptible), has used up its
  /// budget, or has been silent for kSlowDaemonLimit.
  bool hangs(const ThreadActivity& activity, Milliseconds now);

 private:
  Milliseconds budget_;
  std::optional<Milliseconds> silent_since_;
  std::chrono::nanoseconds ran_at_first_{};
  std::chrono::nanoseconds ran_at_last_{};
  int idle_checks_ = 0;
};

}  // namespace systole::base
