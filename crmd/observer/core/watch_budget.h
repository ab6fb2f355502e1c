#pragma once

#include <algorithm>
#include <chrono>

namespace systole::observer {

/// Limits the processor time that watching costs. A token bucket lets the start of a service
/// through, and turns a lasting flood into short samples.
class WatchBudget {
 public:
  using Time = std::chrono::microseconds;

  static constexpr Time kCapacity = std::chrono::milliseconds(400);
  static constexpr Time kPause = std::chrono::seconds(10);
  /// The bucket gains one part in this many of the elapsed time.
  static constexpr int kShare = 250;

  /// Returns false if the watch must pause for kPause. `now` is the time since the boot.
  bool spend(Time cost, Time now) {
    left_ = std::min(kCapacity, left_ + (now - last_) / kShare) - cost;
    last_ = now;
    return left_ > Time(0);
  }

  /// A service starts, and reads many files for the only time.
  void refill() { left_ = kCapacity; }

 private:
  Time left_ = kCapacity;
  Time last_{};
};

}  // namespace systole::observer
