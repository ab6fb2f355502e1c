#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "agents/native/lvs/checks/checker.h"
#include "agents/native/lvs/control/records.h"
#include "agents/native/lvs/table/config.h"
#include "lib/daemon/event_loop.h"
#include "lib/netlink/ipvs/kernel.h"

namespace systole::lvs {

/// Keeps the kernel's table of one resource in line with the health of its real servers. It never
/// removes a virtual service: the agent does that, so that forwarding outlives a crash of this
/// process.
class Director {
 public:
  /// `loop` must outlive the director.
  Director(daemon::EventLoop& loop, ipvs::Kernel kernel, std::string resource);

  /// Answers a request of control/channel.h.
  base::Result<Records> answer(const Records& request);

 private:
  base::Result<void> configure(const Records& request);
  base::Result<void> verify(const Config& config);
  void note_change(const Check& check, HealthState before, const Health& now);
  void schedule_update(std::chrono::nanoseconds delay);
  base::Result<void> update_table();

  daemon::EventLoop& loop_;
  ipvs::Kernel kernel_;
  std::string resource_;
  std::optional<Config> config_;
  Checker checker_;
  daemon::Timer update_timer_;
  std::chrono::steady_clock::time_point last_update_;
  std::string last_error_;  ///< of the last update, so that a lasting error is logged only once
};

/// The argv[0] under which the agent's program runs as the checker, with the resource as argv[1].
inline constexpr std::string_view kCheckerProgram = "systole-lvs-checker";

/// The main() of the checker. It runs a Director until SIGTERM.
int run_checker(const std::string& resource);

}  // namespace systole::lvs
