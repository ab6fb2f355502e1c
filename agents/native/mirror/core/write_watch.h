#pragma once

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// Notices that the primary completes no write, whatever the reason. As in StallDetector, any
/// completed write is progress, so a mirror that is only slow raises no alarm.
class WriteWatch {
 public:
  void observe(const Observation& seen);

  /// Whether a write has completed since the last observation.
  bool has_written() const { return has_written_; }
  /// For how long writes have been waiting for DRBD. A suspension does not count.
  Milliseconds waiting_time() const { return waiting_.elapsed(); }
  bool do_writes_hang() const;
  /// The file system has let no writer in for longer than a backup's snapshot takes.
  bool is_frozen() const;

 private:
  WriteActivity last_;
  bool has_written_ = false;
  Stopwatch waiting_;
  Stopwatch frozen_;
};

}  // namespace systole::mirror
