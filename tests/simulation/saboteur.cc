#include "tests/simulation/saboteur.h"

#include <algorithm>
#include <array>
#include <utility>

namespace systole::simulation {
namespace {

/// In percent of the occasions, while the fault is turned on.
constexpr std::array<std::pair<Fault, int>, 10> kRates = {{{Fault::kDiskFull, 40},
                                                           {Fault::kDiskSlow, 40},
                                                           {Fault::kDiskHangs, 15},
                                                           {Fault::kAgentFails, 15},
                                                           {Fault::kStopFails, 15},
                                                           {Fault::kAgentTimesOut, 4},
                                                           {Fault::kAgentVerySlow, 25},
                                                           {Fault::kDeviceFails, 80},
                                                           {Fault::kDeviceSlow, 50},
                                                           {Fault::kDeviceLies, 50}}};

constexpr std::array<Fault, 3> kKills = {Fault::kControllerKilled, Fault::kExecutorKilled,
                                         Fault::kFencerKilled};

Daemon any_daemon(World& world) {
  return world.one_of<Daemon>(
      {Daemon::kController, Daemon::kController, Daemon::kExecutor, Daemon::kFencer});
}

}  // namespace

void Saboteur::begin() {
  const std::vector<std::pair<Deed, int>> weights = {
      {&Saboteur::cut_power, 3},      {&Saboteur::cold_start, 1},
      {&Saboteur::partition, 3},      {&Saboteur::trouble_quorum, 2},
      {&Saboteur::kill_daemon, 3},    {&Saboteur::kill_in_step, 5},
      {&Saboteur::kill_keeper, 2},    {&Saboteur::hang, 1},
      {&Saboteur::jump_clock, 1},     {&Saboteur::kill_service, 4},
      {&Saboteur::trouble_remote, 4}, {&Saboteur::shut_down, 1},
      {&Saboteur::fence_by_hand, 1},  {&Saboteur::confirm_falsely, 1},
      {&Saboteur::refresh, 1},        {&Saboteur::change_attribute, 1}};
  deeds_.assign(5, &Saboteur::edit);
  deeds_.push_back(&Saboteur::heal_network);
  for (const auto& [deed, weight] : weights) {
    if (world_.chance(55)) deeds_.insert(deeds_.end(), static_cast<std::size_t>(weight), deed);
  }
  for (const auto& [fault, rate] : kRates) {
    if (world_.chance(fault == Fault::kAgentVerySlow ? 60 : 35)) background_.push_back(fault);
  }
  active_ = true;
  strike();
  strike_dimension();
}

void Saboteur::end() {
  world_.trace("healing begins");
  active_ = false;
  node_changes_.end();
  world_.set_rates({});
  at_.network.votequorum().set_device_reachable(true);
  at_.network.heal();
  for (const auto& machine : at_.machines) {
    for (const Daemon daemon : {Daemon::kController, Daemon::kExecutor, Daemon::kFencer}) {
      machine->process_of(daemon).spare();
    }
  }
}

void Saboteur::draw_rates() {
  PerFault<int> rates;
  for (const auto& [fault, rate] : kRates) {
    const bool used = std::count(background_.begin(), background_.end(), fault) != 0;
    if (used && world_.chance(60)) rates[fault] = rate;
  }
  world_.set_rates(rates);
}

void Saboteur::strike() {
  if (!active_) return;
  if (world_.now() >= quiet_until_) {
    draw_rates();
    (this->*world_.one_of(deeds_))();
  }
  // Faults that follow each other closely hit the recovery from the one before.
  const Microseconds longest = world_.one_of<Microseconds>({20ms, 500ms, 3s, 3s, 10s});
  world_.after(world_.between(1ms, longest), [this] { strike(); });
}

void Saboteur::cut_power() {
  // The disks are writing a few milliseconds after a change.
  if (world_.chance(40)) edit();
  Machine& victim = at_.any_machine();
  world_.after(world_.between(1ms, 8ms), [this, &victim] {
    if (victim.powered()) world_.count(Fault::kPowerCut);
    victim.crash(world_.between(1s, 20s));
  });
}

/// All machines lose power, at once or one after the other, and boot in any order.
void Saboteur::cold_start() {
  if (must_stay_whole() || world_.chance(50)) return;
  world_.count(Fault::kColdStart);
  if (world_.chance(50)) edit();
  const Microseconds spread = world_.chance(60) ? 30ms : 10s;
  for (const auto& machine : at_.machines) {
    world_.after(world_.between(0s, spread), [this, &victim = *machine] {
      if (active_) victim.crash(world_.between(1s, 30s));
    });
  }
}

void Saboteur::partition() {
  if (must_stay_whole()) return;
  std::vector<int> component_of;
  std::string text;
  const int last = world_.chance(20) ? 2 : 1;
  for (const auto& machine : at_.machines) {
    const auto component = static_cast<int>(world_.random().between(0, last));
    const std::size_t number = machine->number().value();
    component_of.resize(std::max(component_of.size(), number), component);
    component_of[number - 1] = component;
    text += static_cast<char>('0' + component);
  }
  world_.trace("network splits ", text);
  if (text.find_first_not_of(text.front()) != std::string::npos) world_.count(Fault::kPartition);
  at_.network.set_partition(component_of);
}

void Saboteur::heal_network() {
  world_.trace("network healed");
  at_.network.heal();
}

void Saboteur::trouble_quorum() {
  if (must_stay_whole()) return;
  Votequorum& votequorum = at_.network.votequorum();
  const QuorumMode mode = at_.blueprint.quorum;
  if (mode == QuorumMode::kDevice) {
    const bool reachable = world_.chance(60);
    world_.trace("the quorum device is ", reachable ? "reachable" : "unreachable");
    votequorum.set_device_reachable(reachable);
  } else if (mode == QuorumMode::kTwoNode || mode == QuorumMode::kLoweredVotes) {
    const Machine& chosen = at_.any_machine();
    const cluster::Quorum& quorum = at_.network.quorum(chosen.number());
    if (quorum.members.empty() || quorum.quorate) return;
    world_.trace("an operator unblocks ", chosen.name());
    votequorum.unblock(quorum.members);
  } else {
    return;
  }
  world_.count(Fault::kQuorumTrouble);
  at_.network.recalculate(world_.between(100us, 5ms));
}

void Saboteur::kill_daemon() {
  Machine& victim = at_.any_machine();
  const Daemon daemon = any_daemon(world_);
  if (victim.process_of(daemon).alive()) world_.count(kKills.at(static_cast<std::size_t>(daemon)));
  victim.kill(daemon);
}

/// The daemon, or its whole machine, dies between two effects of a step.
void Saboteur::kill_in_step() {
  Machine& victim = at_.any_machine();
  const Daemon daemon = any_daemon(world_);
  const bool power = world_.chance(25);
  const auto effects = world_.random().between(0, daemon == Daemon::kController ? 60 : 15);
  victim.process_of(daemon).strike_after(static_cast<int>(effects), [this, &victim, daemon, power] {
    world_.count(power ? Fault::kPowerCutInStep : Fault::kKilledInStep);
    if (power) return victim.crash(world_.between(1s, 20s));
    victim.kill(daemon);
  });
  // Give it something to do.
  if (world_.chance(50)) world_.chance(50) ? edit() : kill_service();
}

void Saboteur::kill_keeper() {
  for (const auto& machine : at_.machines) machine->executor().kill_a_keeper();
}

/// Long enough, now and then, for the others to go on without it. They wait for it only when the
/// members change.
void Saboteur::hang() {
  Machine& victim = at_.any_machine();
  const bool controller = world_.chance(70);
  const Daemon daemon = controller ? Daemon::kController : Daemon::kFencer;
  if (must_stay_whole() || !victim.process_of(daemon).alive()) return;
  world_.trace("the ", controller ? "controller" : "fencer", " of ", victim.name(), " hangs");
  world_.count(controller ? Fault::kControllerHangs : Fault::kFencerHangs);
  const Microseconds time = world_.between(100ms, world_.chance(50) ? 5s : 90s);
  victim.process_of(daemon).hang(time);
  // What else goes wrong would end it, or make the others wait anew.
  if (world_.chance(40)) quiet_until_ = world_.now() + time;
  Machine& other = at_.any_machine();
  world_.after(world_.between(10ms, 5s), [this, daemon, &other] {
    if (active_ && !other.process_of(daemon).hangs()) other.kill(daemon);
  });
}

void Saboteur::jump_clock() {
  Host& victim = *world_.one_of(at_.hosts);
  const Microseconds most = world_.one_of<Microseconds>({10s, 3600s, 400 * 86400s});
  const Microseconds by = world_.between(-most, most);
  world_.trace("the clock of ", victim.name(), " jumps by ", by.count() / 1000000, " s");
  world_.count(Fault::kClockJump);
  victim.clock().jump(by);
}

void Saboteur::kill_service() {
  const std::string& primitive = world_.one_of(world_.one_of(at_.blueprint.resources).primitives);
  std::vector<Host*> hosts = at_.hosts;
  std::erase_if(hosts, [&](Host* host) { return !host->services().at(primitive).healthy; });
  if (hosts.empty()) return;
  Host& host = *world_.one_of(hosts);
  if (host.services().is_busy(primitive)) return;
  host.services().kill(primitive);
  // A kernel event starts the monitor at once. After a refresh, a probe finds the service stopped
  // while its dependents run, so that their restart is owed.
  if (world_.chance(60)) {
    host.notice_change(primitive);
  } else if (world_.chance(50)) {
    administrator_.refresh(primitive, host.name());
  }
}

void Saboteur::trouble_remote() {
  if (at_.remotes.empty()) return;
  RemoteMachine& victim = *world_.one_of(at_.remotes);
  if (!victim.powered()) return;
  if (world_.chance(50)) {
    world_.trace(victim.name(), " cannot be reached");
    world_.count(Fault::kRemoteUnreachable);
    victim.cut(world_.between(1ms, 20s));
  } else {
    world_.count(Fault::kRemotePowerCut);
    victim.crash(world_.between(1s, 20s));
  }
}

void Saboteur::shut_down() {
  Machine& victim = at_.any_machine();
  if (!victim.has_controller()) return;
  world_.trace(victim.name(), " is asked to shut down");
  world_.count(Fault::kShutdown);
  victim.daemon().post(crmd::event::ShutdownRequested{});
}

void Saboteur::fence_by_hand() {
  Machine& origin = at_.any_machine();
  const std::string& target = at_.any_machine().name();
  if (!origin.fencer().serves()) return;
  world_.trace("an operator on ", origin.name(), " fences ", target);
  world_.count(Fault::kOperatorFences);
  origin.fencer().fence(target, fencing::Action::kReboot, {}, nullptr);
}

bool Saboteur::may_be_told_dead(Host& target) {
  const auto* const node = dynamic_cast<const Machine*>(&target);
  if (node == nullptr || !at_.network.is_whole()) return false;
  for (const auto& machine : at_.machines) {
    if (!machine->is_working()) return false;
    for (const crmd::NodeView& view : machine->controller().nodes()) {
      if (view.number == node->number() && !view.controller) return false;
    }
  }
  whole_until_ = world_.now() + 90s;
  return true;
}

void Saboteur::confirm_falsely() {
  Machine& target = at_.any_machine();
  if (!may_be_told_dead(target)) return;
  world_.trace(target.name(), " is confirmed dead by somebody, and is not");
  world_.count(Fault::kFalseConfirmation);
  target.services().note_reported_dead();
  at_.any_machine().fencer().confirm(target.name());
}

void Saboteur::edit() {
  administrator_.edit();
}

void Saboteur::refresh() {
  const std::string& primitive = world_.one_of(world_.one_of(at_.blueprint.resources).primitives);
  administrator_.refresh(primitive, world_.one_of(at_.hosts)->name());
}

void Saboteur::change_attribute() {
  Machine& machine = at_.any_machine();
  if (!machine.has_controller()) return;
  world_.count(Fault::kAttributeChange);
  // The agents publish their new scores with their next monitors, and a promotion may move.
  for (const Blueprint::Resource& resource : at_.blueprint.resources) {
    machine.services().at(resource.primitives.front()).score += 20;
  }
  crmd::AttributeRequest request;
  request.name = base::cat("attribute-", world_.random().between(1, 3));
  if (world_.chance(80)) request.value = std::to_string(world_.random().between(0, 5));
  if (world_.chance(40)) {
    request.task = crmd::AttributeRequest::Task::kUpdateBoth;
    request.dampening = crmd::Milliseconds(world_.random().between(0, 3000));
  }
  machine.daemon().post(crmd::event::AttributeCall{request});
}

void Saboteur::run_fence_agent(const fencing::RunAgent& order, std::function<bool()> runs,
                               std::function<void(bool)> done) {
  const bool ends =
      order.action == fencing::Action::kOff || order.action == fencing::Action::kReboot;
  // A machine runs on its second power supply while only the first is off.
  const bool cuts = ends && order.device != kFirstSupply;
  Host* const target = cuts ? &at_.host(order.input.at("plug")) : nullptr;
  const auto devices = order.input.find("devices");
  if (order.action == fencing::Action::kOn && devices != order.input.end()) {
    done = [this, &host = at_.host(order.input.at("plug")), devices = devices->second,
            done = std::move(done)](bool succeeded) {
      if (succeeded) {
        world_.trace(host.name(), " is unfenced with devices=", devices);
        host.services().unfence(devices);
      }
      done(succeeded);
    };
  }
  world_.after(world_.between(50ms, 3s),
               [this, target, runs = std::move(runs), done = std::move(done)] {
                 if (!runs()) return;
                 if (world_.strikes(Fault::kDeviceFails)) return done(false);
                 if (target == nullptr) return done(true);
                 if (world_.rate(Fault::kDeviceLies) > 0 && may_be_told_dead(*target) &&
                     world_.strikes(Fault::kDeviceLies)) {
                   world_.trace(target->name(), " lives on, whatever the device says");
                   target->services().note_reported_dead();
                   return done(true);
                 }
                 world_.trace("a device cuts the power of ", target->name());
                 target->crash(world_.between(2s, 15s));
                 target->services().note_fenced();
                 target->services().note_power_cut();
                 target->services().revoke_access();
                 const bool slow = world_.strikes(Fault::kDeviceSlow);
                 world_.after(slow ? world_.between(0s, 30s) : 1ms, [done] { done(true); });
               });
}

}  // namespace systole::simulation
