#include "agents/native/mirror/core/write_watch.h"

namespace systole::mirror {
namespace {

constexpr Seconds kHangAlarm{10};
constexpr Seconds kFreezeAlarm{15};

}  // namespace

void WriteWatch::observe(const Observation& seen) {
  const WriteActivity& now = seen.writing;
  has_written_ = now.completed != last_.completed;
  const bool is_silent = seen.drbd.is_primary && !seen.drbd.is_suspended && !has_written_;
  const bool is_probe_stuck = now.probes == last_.probes;
  waiting_.track(is_silent && (now.has_pending_writes || (is_probe_stuck && now.is_probe_writing)),
                 seen.now);
  frozen_.track(is_silent && !now.has_pending_writes && is_probe_stuck && now.is_probe_entering,
                seen.now);
  last_ = now;
}

bool WriteWatch::do_writes_hang() const {
  return waiting_.elapsed() >= kHangAlarm;
}

bool WriteWatch::is_frozen() const {
  return frozen_.elapsed() >= kFreezeAlarm;
}

}  // namespace systole::mirror
