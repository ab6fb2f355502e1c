#pragma once

#include <algorithm>
#include <chrono>

#include "lib/base/duration.h"

namespace systole::tickler {

/// Limits how often the connections are read. A quiet node reads them right after a new one has
/// come, and a busy node as often as its share of the processor allows.
class SampleBudget {
 public:
  /// When to read, if a connection has come at `now`.
  base::Milliseconds next_sample(base::Milliseconds now) const {
    return std::max(now + kGathering, paid_until_ - kCredit);
  }

  /// Notes the processor time of a sample that has ended at `now`.
  void charge(base::Milliseconds now, std::chrono::microseconds cost) {
    const auto pause =
        std::chrono::ceil<base::Milliseconds>((cost + kMulticastCost) * kPausePerCost);
    paid_until_ = std::max(paid_until_, now) + pause;
  }

 private:
  /// The samples and their multicasts use at most 1.5 % of a core.
  static constexpr int kPausePerCost = 66;
  /// After a message, Corosync passes its token many times before the ring rests again.
  static constexpr base::Milliseconds kMulticastCost{5};
  /// So much of the pauses may be owed.
  static constexpr base::Milliseconds kCredit{3000};
  /// Most short requests have ended by then, and are never listed.
  static constexpr base::Milliseconds kGathering{20};

  base::Milliseconds paid_until_{};
};

}  // namespace systole::tickler
