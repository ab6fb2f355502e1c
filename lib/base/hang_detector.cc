#include "lib/base/hang_detector.h"

namespace systole::base {

bool HangDetector::hangs(const ThreadActivity& activity, Milliseconds now) {
  using State = ThreadActivity::State;
  constexpr int kAsleepChecks = 5;
  constexpr int kUninterruptibleChecks = 20;
  if (activity.state == State::kUnknown) {
    *this = HangDetector(budget_);
    return false;
  }
  if (!silent_since_) {
    silent_since_ = now;
    ran_at_first_ = ran_at_last_ = activity.ran;
  }
  const bool advances = activity.state == State::kRunnable || activity.ran > ran_at_last_;
  ran_at_last_ = activity.ran;
  idle_checks_ = advances ? 0 : idle_checks_ + 1;
  const int most = activity.state == State::kAsleep ? kAsleepChecks : kUninterruptibleChecks;
  return idle_checks_ >= most || activity.ran - ran_at_first_ >= budget_ ||
         now - *silent_since_ >= kSlowDaemonLimit;
}

}  // namespace systole::base
