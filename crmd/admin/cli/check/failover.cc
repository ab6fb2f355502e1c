#include "crmd/admin/cli/check/failover.h"

#include <algorithm>
#include <tuple>

#include "crmd/admin/cli/check/dependencies.h"
#include "crmd/admin/cli/check/fence_paths.h"
#include "crmd/admin/cli/check/fixes.h"
#include "fencing/core/watchdog.h"
#include "lib/base/strings.h"
#include "lib/model/witness_times.h"
#include "policy/digest/digest.h"
#include "policy/status/operation_meta.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;

constexpr Milliseconds kNoTime{0};

void add_corosync_phases(const Facts& facts, std::vector<Phase>& phases) {
  Phase detection{"detection", std::nullopt, std::nullopt, "token in corosync.conf"};
  Phase membership{"membership", std::nullopt, std::nullopt, "consensus in corosync.conf"};
  if (facts.corosync) {
    const corosync_conf::Settings& corosync = *facts.corosync;
    detection.expected = detection.limit = corosync.token;
    membership.expected = corosync.consensus;
    membership.limit =
        corosync.consensus + (corosync.device ? corosync.device->sync_timeout : kNoTime);
    if (corosync.device) membership.setting += ", then the vote of the quorum device";
  }
  phases.insert(phases.end(), {detection, membership});
}

Phase delay_phase(const Facts& facts, const std::string& target, const fencing::Device& device) {
  if (facts.fencing.has_witness()) {
    const Milliseconds term =
        facts.corosync ? model::term_for(facts.corosync->token + facts.corosync->consensus)
                       : model::kFixedTerm;
    return {"fence-delay", kNoTime, model::head_start(term) + model::term_with_margin(term),
            "the lease of the lost node, if it still reaches the witness"};
  }
  const Milliseconds turn = facts.fencing.turn();
  if (turn > kNoTime && (!facts.corosync || facts.corosync->two_node)) {
    const Milliseconds wait =
        facts.fencing.schedule().begins(fencing::first_turn(fencing::Standing::kIdle, true));
    return {"fence-delay", wait, wait,
            cat(fencing::kTurnProperty, " (a hung node; none if it is off)")};
  }
  // It protects the node with the resources when half of the nodes are lost.
  const Milliseconds priority =
      facts.fencing.fencers().size() == 2 ? priority_delay(facts) : kNoTime;
  const FenceDelay delay = fence_delay(device, target);
  std::vector<std::string> settings;
  if (priority > kNoTime) settings.emplace_back("priority-fencing-delay");
  const auto name = [&](std::string_view parameter, Milliseconds time) {
    if (time > kNoTime) settings.push_back(cat(parameter, " of ", device.id));
  };
  name("pcmk_delay_base", device.delay_base(target));
  name("pcmk_delay_max", device.delay_max());
  name("delay", duration_parameter(device, "delay"));
  return {"fence-delay", priority + (delay.least + delay.most) / 2, priority + delay.most,
          settings.empty() ? "no delay is set" : base::join(settings, " and ")};
}

Phase fencing_phase(const Facts& facts, const std::string& target, const FenceRoute& route,
                    Milliseconds delay) {
  if (facts.fencing.witness_suffices())
    return {"fencing", kNoTime, kNoTime, "the witness needs no device"};
  const fencing::Device& device = *route.front();
  if (fencing::is_watchdog(device)) {
    const Milliseconds wait = watchdog_wait(facts);
    const bool by_property = wait == watchdog_property(facts).fixed;
    return {"fencing", wait, wait,
            std::string(by_property ? property_spelling(facts, "stonith-watchdog-timeout")
                                    : "SBD_WATCHDOG_TIMEOUT")};
  }
  Milliseconds limit{};
  for (const fencing::Device* each : route) limit += fence_timeout(facts, *each);
  if (is_sbd_device(device) && sbd_msgwait(facts) > kNoTime) {
    return {"fencing", sbd_msgwait(facts), limit, "msgwait of the sbd disks"};
  }
  const auto measured = facts.fencing_times.find(target);
  if (measured == facts.fencing_times.end()) {
    return {"fencing", std::nullopt, limit, cat("the device ", device.id)};
  }
  return {"fencing", std::max(measured->second - delay, kNoTime), limit,
          cat("the device ", device.id, ", as when it last fenced ", target)};
}

void add_fencing_phases(const Facts& facts, std::vector<Phase>& phases) {
  if (!facts.status.options.fencing_enabled) {
    phases.push_back({"fencing", kNoTime, kNoTime, "fencing is disabled"});
    return;
  }
  if (policy::has_only_stateless_services(facts.status)) {
    phases.push_back({"fencing", kNoTime, kNoTime, "stateless services do not wait for it"});
    return;
  }
  std::vector<Phase> slowest;
  Milliseconds longest{-1};
  for (const auto& fencer : facts.fencing.fencers()) {
    const std::string& target = fencer.first;
    const std::vector<FenceRoute> routes = fence_routes(facts, target);
    if (routes.empty()) {
      phases.push_back({"fencing", std::nullopt, std::nullopt, cat("no node can fence ", target)});
      return;
    }
    const Phase delay = delay_phase(facts, target, *routes.front().front());
    const Milliseconds waited = delay.expected.value_or(kNoTime);
    const Phase action = fencing_phase(facts, target, routes.front(), waited);
    const Milliseconds total = waited + action.expected.value_or(kNoTime);
    if (total <= longest) continue;
    longest = total;
    slowest = {delay, action};
  }
  phases.insert(phases.end(), slowest.begin(), slowest.end());
}

/// The operations that run one after another until a resource is up.
struct Chain {
  Milliseconds measured{};
  Milliseconds limit{};
  bool complete = true;  ///< every operation has a measured duration
  std::tuple<Milliseconds, Milliseconds> slowest{kNoTime, kNoTime};  ///< its duration and timeout
  std::string slowest_name;

  /// Waits for `other` as well, which runs in parallel.
  void join(const Chain& other) {
    const Milliseconds longer_limit = std::max(limit, other.limit);
    const bool both_complete = complete && other.complete;
    if (std::tie(other.measured, other.limit) > std::tie(measured, limit)) *this = other;
    limit = longer_limit;
    complete = both_complete;
  }
};

class ChainFinder {
 public:
  explicit ChainFinder(const Facts& facts) : facts_(facts), dependencies_(facts) {
    for (const policy::RscId id : facts.primitives) ids_[facts.status.resource(id).config] = id;
  }

  const Chain& until_up(Dependencies::Config resource) {
    // The empty entry also ends a loop of constraints.
    const auto [entry, is_new] = chains_.try_emplace(resource);
    if (!is_new || resource == nullptr) return entry->second;
    Chain chain;
    for (const model::ConfigId child : resource->children) {
      chain.join(until_up(&facts_.snapshot().resource(child)));
    }
    if (const auto id = ids_.find(resource); id != ids_.end()) {
      for (const Dependencies::Need& need : dependencies_.predecessors(resource)) {
        chain.join(until_up(need.resource));
      }
      add_operation(id->second, chain);
    }
    return entry->second = std::move(chain);
  }

 private:
  void add_operation(policy::RscId id, Chain& chain) const {
    const policy::Status& status = facts_.status;
    const policy::Resource& resource = status.resource(id);
    const bool promotes = policy::in_promotable(status, id);
    // The other instances of a clone are running already.
    if (resource.is_fence_device() || (policy::clone_of(status, id) && !promotes) ||
        base::equal_ignoring_case(resource.meta.value_or("target-role", ""), "Stopped")) {
      return;
    }
    const std::string_view name = promotes ? "promote" : "start";
    const Milliseconds timeout(
        policy::timeout_ms(status, id, name, 0, policy::operation_meta(status, id, name, 0)));
    const Durations* durations = facts_.durations_of(resource, name, 0);
    const Milliseconds took = durations == nullptr ? kNoTime : durations->latest;
    chain.measured += took;
    chain.limit += timeout;
    chain.complete = chain.complete && durations != nullptr;
    if (std::tuple(took, timeout) <= chain.slowest) return;
    chain.slowest = {took, timeout};
    chain.slowest_name = cat(promotes ? "the promotion of " : "the start of ", resource.base_id);
  }

  const Facts& facts_;
  const Dependencies dependencies_;
  std::map<Dependencies::Config, policy::RscId> ids_;
  std::map<Dependencies::Config, Chain> chains_;
};

Phase start_phase(const Facts& facts) {
  ChainFinder finder(facts);
  Chain longest;
  for (const policy::RscId id : facts.primitives) {
    longest.join(finder.until_up(facts.status.resource(id).config));
  }
  if (longest.slowest_name.empty()) return {"start", kNoTime, kNoTime, "no resource has to start"};
  return {"start", longest.complete ? std::optional(longest.measured) : std::nullopt, longest.limit,
          longest.slowest_name};
}

}  // namespace

Milliseconds Failover::expected() const {
  Milliseconds sum{};
  for (const Phase& phase : phases) sum += phase.expected.value_or(kNoTime);
  return sum;
}

bool Failover::complete() const {
  return std::all_of(phases.begin(), phases.end(),
                     [](const Phase& phase) { return phase.expected.has_value(); });
}

const Phase* Failover::dominant() const {
  const Phase* longest = nullptr;
  Milliseconds time{};
  for (const Phase& phase : phases) {
    if (phase.expected.value_or(kNoTime) <= time) continue;
    time = phase.expected.value_or(kNoTime);
    longest = &phase;
  }
  return longest;
}

Failover estimate_failover(const Facts& facts) {
  Failover failover;
  add_corosync_phases(facts, failover.phases);
  add_fencing_phases(facts, failover.phases);
  failover.phases.push_back(start_phase(facts));
  return failover;
}

}  // namespace systole::crmd::check_command
