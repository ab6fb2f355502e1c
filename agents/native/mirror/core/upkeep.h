#pragma once

#include <cstdint>
#include <optional>

#include "agents/native/mirror/core/observation.h"
#include "lib/model/mirror_report.h"

/// The small decisions of the watcher's Tuner.
namespace systole::mirror {

/// Whether this node limits the rate of the work that is running. DRBD tells the limit to the peer,
/// so only one node may choose it, and only the primary sees the service's requests.
bool sets_pace(const DrbdState& drbd);

/// Trims the file system once a week, on Monday in the hour after midnight, like fstrim.timer.
/// Thin volumes are also trimmed after a large resync, because that may have filled their empty
/// areas with zeros.
class TrimSchedule {
 public:
  /// Whether a trim may go on. Without a current peer, each trimmed block would need a resync.
  static bool may_trim(const Observation& seen);
  void observe(const Observation& seen, bool is_thin_volume);
  /// `weekday` is 0 for Sunday. Unless both disks empty the discarded blocks, they would differ.
  bool take_turn(const Observation& seen, int weekday, bool can_both_trim);

 private:
  Milliseconds next_{};
  bool follows_resync_ = false;
};

/// The rate and the remaining time for the report. Each change of the report causes a new plan, so
/// they are left out for short work, and change only every few seconds.
class ShownProgress {
 public:
  void observe(const Observation& seen);
  void complete(model::MirrorReport& report) const;

 private:
  std::optional<Milliseconds> next_update_;
  std::optional<std::int64_t> rate_kib_;
  std::optional<std::int64_t> seconds_left_;
};

}  // namespace systole::mirror
