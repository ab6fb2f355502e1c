#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>

#include "agents/native/lvs/checks/http_probe.h"
#include "agents/native/lvs/checks/probe.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/runner.h"

namespace systole::lvs {

/// Runs health checks in parallel on one event loop. Each check has its own timers, so a server
/// that hangs delays no other. Runs of one check never overlap.
class Checker {
 public:
  /// Called from the loop after a check has changed its state.
  using Changed = std::function<void(const Check& check, HealthState before, const Health& now)>;

  /// `loop` must outlive the checker.
  Checker(daemon::EventLoop& loop, Changed changed);

  /// Runs these checks from now on. One that runs already keeps its health and its schedule.
  void set_checks(const std::set<Check>& checks);

  const HealthMap& health() const { return health_; }
  /// The number of checks whose first run has not ended.
  std::size_t pending() const;

 private:
  using Clock = std::chrono::steady_clock;

  struct Run {
    daemon::Timer timer;  ///< the timeout while `probe` exists, otherwise the next start
    std::unique_ptr<Probe> probe;
    Clock::time_point started;
    /// From the start of this run to the start of the next. The first one is shorter than the
    /// interval, by a different amount for each check, which spreads the checks evenly.
    Clock::duration period{};
    bool has_ended_once = false;
    bool is_retry = false;
  };

  void begin(const Check& check, Run& run);
  StartedProbe start_probe(const Check& check, Probe::Done done);
  void time_out(const Check& check, Run& run);
  void end(const Check& check, Run& run, const Verdict& verdict);

  daemon::EventLoop& loop_;
  Changed changed_;
  process::Runner runner_;
  HttpProbes http_;
  HealthMap health_;
  std::map<Check, Run> runs_;  ///< last, because its probes use the members above
};

}  // namespace systole::lvs
