#include "tests/simulation/cluster.h"

#include <algorithm>
#include <cstdio>

#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "policy/plan.h"
#include "tests/simulation/test_planner.h"

namespace systole::simulation {

namespace effect = crmd::effect;
namespace event = crmd::event;

namespace {

std::vector<crmd::ConfiguredNode> node_list(std::uint32_t count) {
  std::vector<crmd::ConfiguredNode> nodes;
  for (std::uint32_t i = 1; i <= count; ++i) {
    nodes.push_back({crmd::NodeNumber(i), base::cat("node", i), 1});
  }
  return nodes;
}

}  // namespace

Cluster::Cluster(const Options& options)
    : options_(options),
      random_(options.seed),
      network_(schedule_, random_, machines_, Votequorum(options.quorum, options.nodes)) {
  const std::vector<crmd::ConfiguredNode> nodes = node_list(options.nodes);
  Surroundings& surroundings = *this;
  for (const crmd::ConfiguredNode& node : nodes) {
    machines_.push_back(
        std::make_unique<Machine>(schedule_, random_, faults_, surroundings, nodes, node.number));
  }
  for (std::uint32_t i = 1; i <= options.remotes; ++i) {
    remotes_.push_back(std::make_unique<RemoteMachine>(schedule_, random_, faults_,
                                                       Machine::kWallBase, base::cat("remote", i)));
  }
}

Cluster::~Cluster() = default;

void Cluster::trace(const std::string& line) {
  for (const char c : line) {
    trace_hash_ = (trace_hash_ ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  }
  if (options_.verbose) {
    std::printf("%12.6f %s\n", static_cast<double>(schedule_.now().count()) / 1e6, line.c_str());
  }
}

void Cluster::multicast(Machine& from, std::string bytes) {
  network_.multicast(from, std::move(bytes));
}

base::Result<model::TransitionGraph> Cluster::calculate(const Machine& from,
                                                        const effect::Plan& order) const {
  const xml::Element root = from.controller().document().root();
  if (!options_.engine) return plan_simply(root);
  cib_model::ReadOptions reading;
  reading.now = order.now;
  base::Result<model::Snapshot> snapshot = cib_model::read_snapshot(root, reading);
  if (!snapshot) return snapshot.error();
  return policy::plan(*snapshot).graph;
}

void Cluster::plan(Machine& from, const effect::Plan& order) {
  count_plan();
  note_working_minority(from);
  base::Result<model::TransitionGraph> calculated = calculate(from, order);
  if (!calculated) {
    trace(base::cat(from.name(), " cannot plan: ", calculated.error().message));
    from.step(event::PlanReady{order.id, calculated.error()});
    return;
  }
  model::TransitionGraph graph = std::move(calculated).value();
  std::string text = base::cat(from.name(), " plans ", order.id.value(), ":");
  for (const model::Synapse& synapse : graph.synapses) {
    text += base::cat(" ", synapse.action.key, "@", synapse.action.node);
  }
  trace(text);
  schedule_.after(Microseconds(random_.between(500, 20000)),
                  [this, &from, process = from.process(), id = order.id, graph = std::move(graph)] {
                    if (from.process() == process) from.step(event::PlanReady{id, graph});
                  });
}

base::ProtocolRange Cluster::protocol() {
  const bool old = options_.protocol == Protocol::kLevelOne ||
                   (options_.protocol == Protocol::kMixed && random_.chance(40));
  return old ? base::kReleaseOneProtocol : base::kSupportedProtocol;
}

void Cluster::boot(Machine& machine, Microseconds delay) {
  schedule_.after(delay, [this, &machine] {
    if (machine.powered()) return;
    trace(base::cat(machine.name(), " boots"));
    machine.power_on();
    network_.votequorum().restart(machine.number());
    network_.changed(Microseconds(random_.between(1000, 300000)));
    if (machine.boots() == 1 || !random_.chance(25)) return machine.start_controller();
    // Only Corosync is enabled, and somebody starts the cluster manager by hand.
    schedule_.after(Microseconds(random_.between(1000000, 45000000)),
                    [this, &machine, boots = machine.boots()] {
                      if (!machine.powered() || machine.boots() != boots || machine.first_start()) {
                        return;
                      }
                      trace(base::cat(machine.name(), ": controller started late"));
                      machine.start_controller();
                      network_.changed(Microseconds(random_.between(100, 50000)));
                    });
  });
}

void Cluster::boot(RemoteMachine& machine, Microseconds delay) {
  schedule_.after(delay, [this, &machine] {
    if (machine.powered()) return;
    trace(base::cat(machine.name(), " boots"));
    machine.power_on();
  });
}

RemoteMachine& Cluster::remote(const std::string& name) {
  const auto found = std::find_if(remotes_.begin(), remotes_.end(),
                                  [&](const auto& machine) { return machine->name() == name; });
  CHECK(found != remotes_.end());
  return **found;
}

Machine* Cluster::find_machine(const std::string& name) {
  const auto found = std::find_if(machines_.begin(), machines_.end(),
                                  [&](const auto& machine) { return machine->name() == name; });
  return found == machines_.end() ? nullptr : found->get();
}

void Cluster::crash(Machine& machine, Microseconds down_for) {
  trace(base::cat(machine.name(), " loses power"));
  machine.power_off();
  network_.changed(Microseconds(random_.between(50000, 1000000)));
  boot(machine, down_for);
}

void Cluster::kill_controller(Machine& machine) {
  if (!machine.has_controller()) return;
  trace(base::cat(machine.name(), ": controller killed"));
  machine.kill_controller();
  network_.changed(Microseconds(random_.between(100, 5000)));
  schedule_.after(Microseconds(random_.between(50000, 600000)), [this, &machine] {
    if (!machine.powered() || machine.has_controller()) return;
    trace(base::cat(machine.name(), ": controller restarted"));
    machine.respawn_controller();
    network_.changed(Microseconds(random_.between(100, 50000)));
  });
}

void Cluster::controller_exited(Machine& from, const effect::Exit& exit) {
  if (exit.after == effect::After::kReset) {
    schedule_.after(Microseconds(random_.between(100, 5000)), [this, &from] {
      if (from.powered()) crash(from, Microseconds(random_.between(2000000, 15000000)));
    });
    return;
  }
  const bool clean = exit.after != effect::After::kRestart;
  if (clean) {
    network_.left(from.process());
    from.agents().end_executor();
  }
  network_.changed(Microseconds(random_.between(100, 5000)));
  const Microseconds pause = clean ? Microseconds(random_.between(2000000, 20000000))
                                   : Microseconds(random_.between(50000, 600000));
  schedule_.after(pause, [this, &from, clean] {
    if (!from.powered() || from.has_controller()) return;
    trace(base::cat(from.name(), ": controller started again"));
    clean ? from.start_controller() : from.respawn_controller();
    network_.changed(Microseconds(random_.between(100, 50000)));
  });
}

void Cluster::fence(Machine& from, const effect::Fence& order) {
  trace(base::cat(from.name(), " fences ", order.target));
  check_fencing(from, order.target);
  if (options_.watchdogs) {
    const Machine* target = find_machine(order.target);
    CHECK(target != nullptr);
    return wait_for_watchdog({.from = &from,
                              .process = from.process(),
                              .order = order,
                              .boots = target->boots(),
                              .since = schedule_.now(),
                              .end = schedule_.now() + std::chrono::seconds(40)});
  }
  const bool fails = random_.chance(faults_.fencing_fails);
  schedule_.after(Microseconds(random_.between(100000, 3000000)), [this, &from,
                                                                   process = from.process(), order,
                                                                   fails] {
    const Machine* victim = find_machine(order.target);
    const bool lies = !fails && random_.chance(faults_.fencing_lies) && victim != nullptr &&
                      may_be_told_dead(*victim);
    const Microseconds answer_after = fails || lies ? Microseconds(0) : fence_delay();
    if (lies) trace(base::cat(order.target, " lives on, whatever the device says"));
    if (!fails && !lies) fence_target(from.name(), order.target, order.action, answer_after);
    const event::FenceFinished done{order.token, !fails, fails ? "simulated device failure" : ""};
    schedule_.after(answer_after, [&from, process, done] {
      if (from.process() == process) from.step(done);
    });
  });
}

Microseconds Cluster::fence_delay() {
  return Microseconds(random_.chance(faults_.fencing_slow) ? random_.between(0, 30000000) : 0);
}

void Cluster::take_power(const std::string& target) {
  Machine* const member = find_machine(target);
  if (member == nullptr) {
    remote(target).power_off();
    boot(remote(target), Microseconds(random_.between(2000000, 15000000)));
    return;
  }
  const bool was_on = member->powered();
  if (was_on) member->power_off();
  network_.changed(Microseconds(random_.between(50000, 1000000)));
  if (was_on) boot(*member, Microseconds(random_.between(2000000, 15000000)));
}

void Cluster::fence_target(const std::string& origin, const std::string& target,
                           const std::string& action, Microseconds told_after) {
  ++verdict_.fencings;
  trace(base::cat(target, " is fenced by ", origin));
  take_power(target);
  tell_fencing({target, action, true, origin}, told_after);
}

void Cluster::tell_fencing(const event::FenceObserved& seen, Microseconds after) {
  for (const auto& other : machines_) {
    if (!other->powered() || !other->has_controller()) continue;
    schedule_.after(after + Microseconds(random_.between(100, 5000)),
                    [&machine = *other, process = other->process(), seen] {
                      if (machine.process() == process) machine.step(seen);
                    });
  }
}

Verdict Cluster::run() {
  for (const auto& machine : machines_) boot(*machine, Microseconds(random_.between(0, 2000000)));
  for (const auto& machine : remotes_) boot(*machine, Microseconds(random_.between(0, 2000000)));
  if (options_.watchdogs) {
    for (const auto& machine : machines_) watch(*machine, {});
  }
  if (options_.quorum == QuorumMode::kLastManStanding) watch_last_man_standing();
  schedule_.after(std::chrono::seconds(8), [this] { configure_resources(); });
  schedule_.after(std::chrono::seconds(20), [this] { inject(); });
  const Microseconds faulty_end = options_.faulty;
  schedule_.after(faulty_end, [this] { start_healing(); });
  const Microseconds end = faulty_end + options_.healing;
  const Microseconds quiet_from = end - std::chrono::seconds(40);
  bool counting = false;
  while (!verdict_.violation && schedule_.run_next(end)) {
    ++verdict_.events;
    check();
    if (!counting && schedule_.now() >= quiet_from) {
      counting = true;
      last_plan_count_ = verdict_.plans;
    }
  }
  if (!verdict_.violation) check_healed();
  verdict_.fingerprint = base::cat(trace_hash_, "-", verdict_.events);
  return verdict_;
}

}  // namespace systole::simulation
