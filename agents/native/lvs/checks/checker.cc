#include "agents/native/lvs/checks/checker.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "agents/native/lvs/checks/command_probe.h"
#include "agents/native/lvs/checks/socket_probe.h"

namespace systole::lvs {
namespace {

/// New checks begin this far apart. Hundreds of TLS handshakes or processes at the same moment
/// could make each other time out.
constexpr base::Milliseconds kStartSpacing{2};
/// A timeout that is noticed later than this shows that the director itself was not running.
constexpr base::Milliseconds kStall{250};

}  // namespace

Checker::Checker(daemon::EventLoop& loop, Changed changed)
    : loop_(loop), changed_(std::move(changed)), runner_(loop), http_(loop) {}

void Checker::set_checks(const std::set<Check>& checks) {
  const auto is_obsolete = [&](const auto& entry) { return !checks.contains(entry.first); };
  std::erase_if(runs_, is_obsolete);
  std::erase_if(health_, is_obsolete);
  const auto added = static_cast<Clock::rep>(checks.size() - runs_.size());
  Clock::rep index = 0;
  for (const Check& check : checks) {
    const auto [entry, is_new] = runs_.try_emplace(check);
    if (!is_new) continue;
    health_.emplace(check, Health());
    const Clock::duration share = Clock::duration(check.interval) / added;
    entry->second.period = share * (index + 1);
    entry->second.timer =
        loop_.call_after(std::min<Clock::duration>(share, kStartSpacing) * index,
                         [this, place = entry] { begin(place->first, place->second); });
    ++index;
  }
}

std::size_t Checker::pending() const {
  return std::ranges::count_if(runs_, [](const auto& run) { return !run.second.has_ended_once; });
}

StartedProbe Checker::start_probe(const Check& check, Probe::Done done) {
  if (check.kind == CheckKind::kCommand)
    return start_command_probe(runner_, check, std::move(done));
  if (check.kind == CheckKind::kHttp || check.kind == CheckKind::kHttps) {
    return http_.start(check, std::move(done));
  }
  return start_socket_probe(loop_, check, std::move(done));
}

void Checker::begin(const Check& check, Run& run) {
  run.started = Clock::now();
  StartedProbe started = start_probe(
      check, [this, &check, &run](const Verdict& verdict) { end(check, run, verdict); });
  if (const auto* verdict = std::get_if<Verdict>(&started)) return end(check, run, *verdict);
  run.probe = std::get<std::unique_ptr<Probe>>(std::move(started));
  run.timer = loop_.call_after(check.timeout, [this, &check, &run] { time_out(check, run); });
}

void Checker::time_out(const Check& check, Run& run) {
  // After a stall every running check is overdue, although the servers may have answered. Only one
  // retry is made, so that an overloaded director still finds dead servers.
  if (!run.is_retry && Clock::now() - run.started > check.timeout + kStall) {
    run.is_retry = true;
    run.probe.reset();
    return begin(check, run);
  }
  end(check, run, run.probe->at_timeout());
}

void Checker::end(const Check& check, Run& run, const Verdict& verdict) {
  const Clock::time_point now = Clock::now();
  Health& health = health_.at(check);
  const HealthState before = health.state;
  health = after_verdict(health, check, verdict, now);
  run.probe.reset();
  run.has_ended_once = true;
  run.is_retry = false;
  const Clock::duration wait = run.started + std::exchange(run.period, check.interval) - now;
  run.timer = loop_.call_after(std::max(wait, Clock::duration::zero()),
                               [this, &check, &run] { begin(check, run); });
  if (health.state != before) changed_(check, before, health);
}

}  // namespace systole::lvs
