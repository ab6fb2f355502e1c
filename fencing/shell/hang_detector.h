#pragma once

#include "fencing/core/clock.h"

namespace systole::fencing {

/// Tells whether what this process reads may have waited for it for `limit` or longer. It uses only
/// the local monotonic clock.
class HangDetector {
 public:
  /// How often tick() is to be called. That is also the time to read what a hang has left waiting.
  static constexpr milliseconds kPeriod{5000};

  HangDetector(milliseconds limit, SteadyTime now) : limit_(limit), last_tick_(now) {}

  void tick(SteadyTime now) {
    tick_was_late_ = is_overdue(now);
    last_tick_ = now;
  }

  /// After a hang, the timer and the waiting messages can be handled in either order.
  bool has_hung(SteadyTime now) const { return tick_was_late_ || is_overdue(now); }

 private:
  bool is_overdue(SteadyTime now) const { return now - last_tick_ >= limit_; }

  milliseconds limit_;
  SteadyTime last_tick_;
  bool tick_was_late_ = false;
};

}  // namespace systole::fencing
