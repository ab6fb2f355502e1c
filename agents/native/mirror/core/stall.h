#pragma once

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// Tells a disk that completes nothing from one that is slow. Any completed request is progress,
/// however long it has taken.
class StallDetector {
 public:
  void observe(const DiskActivity& activity, Milliseconds now);

  Milliseconds time_without_progress() const;
  /// It has completed nothing for some seconds, which is no alarm yet.
  bool has_hitch() const;
  bool is_stalled() const;
  /// It has had no hitch for a while. Two disks on one storage system recover at different times,
  /// and the first must not be taken for the better one.
  bool is_steady() const;

 private:
  DiskActivity last_;
  Stopwatch reading_;
  Stopwatch writing_;
  Stopwatch working_;
};

}  // namespace systole::mirror
