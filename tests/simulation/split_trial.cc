#include "tests/simulation/split_trial.h"

#include <algorithm>

namespace systole::simulation {
namespace {

constexpr int kSplits = 3;
constexpr Microseconds kSlowestPowerOff = 8s;
/// Long enough for the last turn of a node whose device has been away.
constexpr Microseconds kLongSplit = 200s;

}  // namespace

void SplitTrial::run(const std::function<bool()>& settle) {
  using Kind = void (SplitTrial::*)();
  const std::vector<Kind> kinds = {&SplitTrial::restart_switch, &SplitTrial::split_for_long,
                                   &SplitTrial::pull_cable, &SplitTrial::split_during_drain,
                                   &SplitTrial::split_with_late_devices};
  for (int i = 0; i < kSplits && settle(); ++i) {
    fenced_.clear();
    (this->*world_.one_of(kinds))();
    world_.trace("network healed");
    at_.network.heal();
  }
}

void SplitTrial::run_fence_agent(const Machine& from, const fencing::RunAgent& order,
                                 const std::function<bool()>& runs,
                                 const std::function<void(bool)>& done) {
  const bool ends =
      order.action == fencing::Action::kOff || order.action == fencing::Action::kReboot;
  const auto plug = order.input.find("plug");
  const Machine& peer = *at_.machines.at(&from == at_.machines.front().get() ? 1 : 0);
  const Request request{.target = plug == order.input.end() ? peer.name() : plug->second,
                        .cuts_power = ends && order.device != kFirstSupply,
                        .gives_up_at = world_.now() + world_.between(0s, 20s),
                        .runs = runs,
                        .done = done};
  world_.after(world_.between(50ms, 1s), [this, request] { send(request); });
}

/// Like ipmitool, the agent repeats its request for a while. A request that has arrived is carried
/// out even if its sender dies.
void SplitTrial::send(const Request& request) {
  if (!request.runs()) return;
  if (unreachable_.contains(request.target)) {
    if (world_.now() >= request.gives_up_at) return request.done(false);
    return world_.after(1s, [this, request] { send(request); });
  }
  if (!request.cuts_power) return request.done(true);
  world_.after(world_.between(0s, kSlowestPowerOff), [this, request] {
    fenced_.insert(request.target);
    cut_power_in_split(at_, at_.host(request.target));
    request.done(true);
  });
}

void cut_power_in_split(Installation& at, Host& victim) {
  at.world.trace("a device cuts the power of ", victim.name());
  victim.crash(at.world.between(2s, 15s));
  victim.services().note_fenced();
  victim.services().note_power_cut();
  if (std::ranges::none_of(at.hosts, &Host::powered)) {
    at.world.violate("the two nodes have switched each other off");
  }
}

void separate_two_nodes(Installation& at) {
  at.world.trace("network splits 01");
  at.world.count(Fault::kPartition);
  const NodeNumber late = at.any_machine().number();
  at.network.isolate(late, late, at.world.between(0s, 1s));
}

void SplitTrial::expect_fenced(const Machine& loser, std::string_view because) {
  at_.run_for(kLongSplit);
  if (fenced_ != std::set{loser.name()}) {
    world_.violate(loser.name(), " is not the one that is fenced, although ", because);
  }
}

bool SplitTrial::runs_more(Machine& machine, Machine& other) const {
  const auto weight = [](const Instance& instance) {
    return (instance.active ? 1 : 0) + (instance.promoted ? 1 : 0);
  };
  int lead = 0;
  for (const Blueprint::Resource& resource : at_.blueprint.resources) {
    for (const std::string& id : resource.primitives) {
      lead += weight(machine.services().at(id)) - weight(other.services().at(id));
    }
  }
  return lead > 0;
}

void SplitTrial::restart_switch() {
  unreachable_ = {"node1", "node2"};
  separate_two_nodes(at_);
  at_.run_for(world_.between(1s, 100s));
  unreachable_.clear();
  // The devices answer before Corosync has merged the nodes.
  at_.run_for(world_.between(0s, 3s));
  at_.network.heal();
  at_.run_for(kLongSplit);
  if (!fenced_.empty()) world_.violate("a restart of the switch has fenced ", *fenced_.begin());
}

void SplitTrial::split_for_long() {
  Machine& first = *at_.machines.front();
  Machine& second = *at_.machines.back();
  const Machine& loser = runs_more(second, first) ? first : second;
  separate_two_nodes(at_);
  expect_fenced(loser, "it runs no more than its peer");
}

void SplitTrial::pull_cable() {
  Machine& victim = at_.any_machine();
  victim.fencer().set_service_network(false);
  separate_two_nodes(at_);
  expect_fenced(victim, "it has lost its service network");
  victim.fencer().set_service_network(true);
}

void SplitTrial::split_during_drain() {
  Machine& victim = at_.any_machine();
  administrator_.put_in_standby(victim);
  const Microseconds lead = world_.between(0s, world_.chance(50) ? 10ms : 3s);
  at_.run_for(lead);
  separate_two_nodes(at_);
  // Right after the request, the nodes may disagree about it.
  if (lead < 500ms) return at_.run_for(kLongSplit);
  expect_fenced(victim, "it is drained");
}

/// Each device is away at first and returns at its own time. The split may end at any moment.
void SplitTrial::split_with_late_devices() {
  for (const Host* host : at_.hosts) {
    unreachable_.insert(host->name());
    world_.after(world_.between(0s, 40s), [this, host] { unreachable_.erase(host->name()); });
  }
  separate_two_nodes(at_);
  at_.run_for(world_.between(1s, 120s));
  at_.network.heal();
  at_.run_for(40s);
}

}  // namespace systole::simulation
