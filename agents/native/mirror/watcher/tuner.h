#pragma once

#include <future>
#include <optional>
#include <string>

#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/core/resync_pace.h"
#include "agents/native/mirror/core/upkeep.h"
#include "agents/native/mirror/watcher/tuning_run.h"
#include "lib/process/runner.h"
#include "lib/xml/document.h"

namespace systole::mirror {

/// The part of the watcher that only concerns speed and space: it tunes DRBD, limits the rate of a
/// resync or a verify, and trims the file system. Nothing else waits for it.
class Tuner {
 public:
  Tuner(daemon::EventLoop& loop, std::string mirror, const Settings& settings);

  void read_peer(xml::Element cib);
  /// `is_held`: a command works on DRBD, and may set a rate of its own.
  void follow(const Observation& seen, bool is_held);
  /// Sets the fields about the progress and about trimming.
  void complete(model::MirrorReport& report) const;

 private:
  void tune(const Observation& seen);
  void pace(const Observation& seen, bool is_held);
  void trim(const Observation& seen);
  bool can_trim() const { return tuned_.hardware.discards != Discards::kUnknown; }
  void warn(const std::string& message);

  std::string mirror_;
  std::string peer_;
  std::int64_t minor_;
  bool can_peer_trim_ = false;
  std::string last_warning_;

  Link link_ = Link::kStandAlone;  ///< at the last observation
  Milliseconds next_tuning_{};
  std::future<TuningResult> tuning_;  ///< valid while the thread runs
  TuningResult tuned_;

  std::optional<ResyncPace> pace_;
  std::int64_t sent_limit_ = 0;  ///< zero if DRBD may have another one
  process::Runner pace_runner_;

  TrimSchedule trim_schedule_;
  std::optional<process::RunNumber> trim_run_;
  process::Runner trim_runner_;

  ShownProgress progress_;
};

}  // namespace systole::mirror
