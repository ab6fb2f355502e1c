#pragma once

#include <string>

#include "agents/native/mirror/core/observation.h"
#include "lib/process/runner.h"

namespace systole::mirror {

/// Runs `mirror tunnel apply` when DRBD's packets no longer take the mirror's tunnel, and `mirror
/// tunnel renew` while DRBD waits for a peer that runs. It does nothing for a mirror without one.
class TunnelFollower {
 public:
  TunnelFollower(daemon::EventLoop& loop, std::string mirror, std::string node);

  void follow(const Observation& seen);

 private:
  void run(const std::string& verb);

  std::string mirror_;
  std::string node_;
  std::string last_error_;  ///< so that a lasting failure is logged once
  Stopwatch waiting_;
  Milliseconds next_look_{};
  process::Runner runner_;
};

}  // namespace systole::mirror
