// Machines that nothing but their own watchdogs can reset, as the fencer uses them.
#include <algorithm>

#include "lib/base/strings.h"
#include "tests/simulation/cluster.h"

namespace systole::simulation {
namespace {

constexpr std::chrono::seconds kWatchdog{5};
constexpr std::chrono::milliseconds kLook{250};

}  // namespace

std::chrono::seconds Cluster::watchdog() const {
  return options_.watchdogs ? kWatchdog : std::chrono::seconds(0);
}

bool Cluster::has_quorum(const Machine& machine) const {
  return !network_.members(machine).empty() && network_.votequorum().is_quorate(machine.number());
}

/// Looks at the machine again and again. `quorate_at` is when it last had quorum in this boot;
/// zero: never, and then it may wait for that.
void Cluster::watch(Machine& machine, Microseconds quorate_at) {
  schedule_.after(kLook, [this, &machine, quorate_at] {
    if (!machine.powered()) return watch(machine, {});
    if (has_quorum(machine)) return watch(machine, schedule_.now());
    const bool strikes = quorate_at != Microseconds(0) && schedule_.now() - quorate_at >= kWatchdog;
    if (strikes) {
      trace(base::cat("the watchdog of ", machine.name(), " strikes"));
      crash(machine, Microseconds(random_.between(2000000, 15000000)));
    }
    watch(machine, strikes ? Microseconds(0) : quorate_at);
  });
}

/// What fencing/core/watchdog.h promises: the target has booted since, or was away for twice the
/// time of its watchdog, during which there was quorum here.
void Cluster::wait_for_watchdog(WatchdogFencing fencing) {
  schedule_.after(kLook, [this, fencing]() mutable {
    Machine& from = *fencing.from;
    if (from.process() != fencing.process) return;
    Machine& target = *find_machine(fencing.order.target);
    const std::vector<crmd::NodeNumber> members = network_.members(from);
    const bool there = std::find(members.begin(), members.end(), target.number()) != members.end();
    if (there && target.powered() && target.boots() == fencing.boots) {
      trace(base::cat(target.name(), " resets itself for ", from.name()));
      crash(target, Microseconds(random_.between(2000000, 15000000)));
    }
    if (there || !has_quorum(from)) fencing.since = schedule_.now();
    const bool booted = there && target.boots() != fencing.boots;
    const bool over = schedule_.now() - fencing.since >= 2 * kWatchdog;
    if (!booted && !over && schedule_.now() < fencing.end) return wait_for_watchdog(fencing);
    const bool done = booted || over;
    if (done) {
      ++verdict_.fencings;
      trace(base::cat(target.name(), " has been fenced for ", from.name()));
      tell_fencing({target.name(), fencing.order.action, true, from.name()}, Microseconds(0));
    }
    from.step(crmd::event::FenceFinished{fencing.order.token, done, done ? "" : "it lives"});
  });
}

}  // namespace systole::simulation
