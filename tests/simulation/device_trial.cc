#include "tests/simulation/device_trial.h"

#include <algorithm>

#include "crmd/facts/split_turns.h"
#include "fencing/shell/standing.h"
#include "tests/simulation/split_trial.h"

namespace systole::simulation {
namespace {

constexpr int kDeviceSplits = 2;
constexpr Microseconds kDeviceMonitorInterval = 60s;
/// Longer than the pause after failed logins, and then a monitor.
constexpr Microseconds kTimeToNotice = 300s;
/// Long enough for the last turn with the slowest devices.
constexpr Microseconds kLongestSplit = 900s;

fencing::ActionResult agent_error(std::string reason) {
  return fencing::failure(fencing::ExecutionStatus::kError, std::move(reason));
}

}  // namespace

void DeviceTrial::run(const std::function<bool()>& settle) {
  for (const RackDevice& device : at_.blueprint.rack) {
    if (device.is_kdump) continue;
    // Devices that have started together are monitored together.
    const Microseconds first = world_.chance(50) ? 1s : world_.between(0s, kDeviceMonitorInterval);
    world_.after(first, [this, &device] { keep_monitoring(device); });
  }
  for (int i = 0; i < kDeviceSplits && settle(); ++i) {
    break_devices();
    if (world_.chance(30)) administrator_.put_in_standby(at_.any_machine());
    at_.run_for(kTimeToNotice + world_.between(0s, kDeviceMonitorInterval));
    split();
    world_.trace("network healed");
    at_.network.heal();
    conditions_.clear();
  }
}

void DeviceTrial::keep_monitoring(const RackDevice& device) {
  for (const auto& machine : at_.machines) {
    if (machine->name() != device.target && machine->fencer().serves())
      machine->fencer().monitor(device.id);
  }
  world_.after(kDeviceMonitorInterval, [this, &device] { keep_monitoring(device); });
}

void DeviceTrial::run_agent(const fencing::RunAgent& order, const std::function<bool()>& runs,
                            const Done& done) {
  const RackDevice& device = *std::ranges::find(at_.blueprint.rack, order.device, &RackDevice::id);
  world_.trace("agent: ", to_string(order.action), " with ", device.id);
  if (device.is_kdump)
    return world_.after(device.answer_time, [done] { done(agent_error("no dump")); });
  world_.after(world_.between(50ms, 300ms), [this, &device, action = order.action, runs, done] {
    const Condition condition = conditions_[device.id];
    if (!runs() || condition == Condition::kSilent) return;
    if (condition == Condition::kUnreachable) return done(agent_error("No route to host"));
    std::function<bool()>& session = sessions_[device.level];
    if (condition == Condition::kRefusesLogin || (device.has_one_session && session && session())) {
      return done(agent_error("Unable to connect/login to fencing device"));
    }
    session = runs;
    serve(device, action, runs, done);
  });
}

/// A request that has arrived is carried out even if its sender dies.
void DeviceTrial::serve(const RackDevice& device, fencing::Action action,
                        const std::function<bool()>& runs, const Done& done) {
  world_.after(world_.between(0s, device.answer_time - 300ms), [this, &device, action, runs, done] {
    if (!runs()) return;
    Host& target = at_.host(device.target);
    const bool is_wrong = conditions_[device.id] == Condition::kWrong;
    if (action == fencing::Action::kStatus && (is_wrong || !target.powered())) {
      return done({fencing::ExecutionStatus::kError, 2, "the target is off", ""});
    }
    const bool cuts = action == fencing::Action::kOff || action == fencing::Action::kReboot;
    if (!cuts || is_wrong) return done(fencing::success());
    world_.after(world_.between(0s, device.power_off_time - device.answer_time),
                 [this, &target, done] {
                   cut_power(target);
                   done(fencing::success());
                 });
  });
}

void DeviceTrial::cut_power(Host& victim) {
  fenced_.insert(victim.name());
  cut_power_in_split(at_, victim);
}

void DeviceTrial::break_devices() {
  using enum Condition;
  for (const RackDevice& device : at_.blueprint.rack) {
    if (device.is_kdump || !world_.chance(25)) continue;
    conditions_[device.id] =
        world_.one_of(std::vector{kSilent, kUnreachable, kRefusesLogin, kWrong});
    world_.trace(device.id, " has the fault ", static_cast<int>(conditions_[device.id]));
  }
}

/// No status can know of a fault that begins with the split, so each node keeps a working device.
void DeviceTrial::silence_spare_devices() {
  for (const RackDevice& device : at_.blueprint.rack) {
    const auto is_spare = [&](const RackDevice& other) {
      return other.target == device.target && other.id != device.id && !other.is_kdump &&
             conditions_[other.id] == Condition::kWorks;
    };
    if (std::ranges::none_of(at_.blueprint.rack, is_spare) || !world_.chance(35)) continue;
    conditions_[device.id] = world_.chance(70) ? Condition::kSilent : Condition::kUnreachable;
    world_.trace(device.id, " falls silent");
  }
}

/// The status of a CIB with the attributes that the fencers' shells would have written.
std::optional<std::string> DeviceTrial::named_winner() const {
  const xml::Document cib = at_.machines.front()->controller().document().xml().clone();
  for (const auto& machine : at_.machines) {
    xml::Element state =
        cib.root().first_child("status").first_child("node_state", machine->services().node_id());
    xml::Element attributes = state.first_child("transient_attributes");
    if (!attributes) attributes = state.append("transient_attributes");
    xml::Element pair = attributes.append("instance_attributes").append("nvpair");
    pair.set_attribute("name", fencing::kFaultsAttribute);
    pair.set_attribute("value", fencing::faults_value(machine->fencer().faults()));
  }
  return crmd::facts::split_winner(fencing::read_contenders(cib.root()),
                                   {cib.root(), {"node1", "node2"}, {}}, {});
}

void DeviceTrial::split() {
  if (world_.violation()) return;
  const std::optional<std::string> winner = named_winner();
  world_.trace("the status names ", winner.value_or("no node"));
  silence_spare_devices();
  fenced_.clear();
  separate_two_nodes(at_);
  at_.run_until([this] { return !fenced_.empty(); }, kLongestSplit);
  // The loser's request may still be on its way.
  at_.run_for(90s);
  if (winner ? fenced_.size() != 1 || fenced_.contains(*winner) : !fenced_.empty()) {
    world_.violate("the status has named ", winner.value_or("no node"),
                   " as the winner, but these nodes were fenced: ",
                   base::join(std::vector(fenced_.begin(), fenced_.end()), " "));
  }
}

}  // namespace systole::simulation
