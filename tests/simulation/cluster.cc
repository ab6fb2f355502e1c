#include "tests/simulation/cluster.h"

#include <algorithm>
#include <fstream>

#include "lib/base/cross_check.h"
#include "tests/simulation/administrator.h"
#include "tests/simulation/constant_fault.h"
#include "tests/simulation/device_trial.h"
#include "tests/simulation/fencing_checks.h"
#include "tests/simulation/group_checks.h"
#include "tests/simulation/guest.h"
#include "tests/simulation/history_checks.h"
#include "tests/simulation/hostile_planner.h"
#include "tests/simulation/installation.h"
#include "tests/simulation/late_results.h"
#include "tests/simulation/liveness.h"
#include "tests/simulation/saboteur.h"
#include "tests/simulation/split_trial.h"
#include "tests/simulation/witness/trial.h"

namespace systole::simulation {
namespace {

/// Longer than the timeout of any operation and than any timer that retries something, but much
/// shorter than cluster-recheck-interval, which must not be needed to repair anything.
constexpr Microseconds kQuietTime = kOperationTimeout + 5s;
constexpr Microseconds kHealingLimit = 800s;

class Cluster : private Surroundings {
 public:
  explicit Cluster(const Options& options)
      : options_(options),
        at_(options, *this),
        administrator_(at_),
        saboteur_(at_, administrator_),
        splits_(at_, administrator_),
        devices_(at_, administrator_),
        hostile_(at_),
        checks_(at_),
        fencing_checks_(at_),
        guest_(at_),
        truth_(at_) {
    at_.after_event = [this] {
      guest_.follow_machine();
      if (options_.hostile || options_.constant_fault) return;
      checks_.check();
      truth_.follow();
    };
  }

  Verdict run();

 private:
  RemoteMachine& remote(const std::string& name) override {
    return dynamic_cast<RemoteMachine&>(at_.host(name));
  }
  void run_fence_agent(const Machine& from, const fencing::RunAgent& order,
                       std::function<bool()> runs, std::function<void(bool)> done) override {
    if (options_.splits) return splits_.run_fence_agent(from, order, runs, done);
    saboteur_.run_fence_agent(order, std::move(runs), std::move(done));
  }
  bool run_rack_agent(const fencing::RunAgent& order, const std::function<bool()>& runs,
                      const DeviceTrial::Done& done) override {
    if (options_.devices) devices_.run_agent(order, runs, done);
    return options_.devices;
  }
  bool has_power(const std::string& host) override { return at_.host(host).powered(); }
  void plan_requested(Machine& from, crmd::PlanId plan) override;
  void plan_made(const Machine& by, model::TransitionGraph& graph) override {
    hostile_.corrupt(by, graph);
  }
  void interlock_refused() override { ++verdict_.refusals; }
  void fencing_requested(Machine& from, const crmd::effect::Fence& order) override {
    at_.world.note_activity();
    if (!options_.hostile) fencing_checks_.check(from, order);
  }
  void manager_stopped(Machine& machine) override { fencing_checks_.manager_stopped(machine); }
  void node_added() override { fencing_checks_.node_added(); }
  void replied(Machine& from, const crmd::effect::ReplyCib& reply) override {
    administrator_.replied(from, reply);
  }
  void conflict_found(Machine& from, const std::string& overridden) override {
    ++verdict_.conflicts;
    if (!options_.hostile) administrator_.check_conflict(from, overridden);
  }

  bool all_work() const;
  bool set_up();
  void watch_last_man_standing();
  void cause_faults();
  bool heal();
  void report();

  const Options& options_;
  Installation at_;
  Administrator administrator_;
  Saboteur saboteur_;
  SplitTrial splits_;
  DeviceTrial devices_;
  HostilePlanner hostile_;
  GroupChecks checks_;
  FencingChecks fencing_checks_;
  Guest guest_;
  ServiceTruth truth_;
  Verdict verdict_;
  std::chrono::seconds plan_second_{};  ///< the second in which plans are being counted
  int plans_in_second_ = 0;
};

void Cluster::plan_requested(Machine& from, crmd::PlanId plan) {
  constexpr int kMostInASecond = 80;
  World& world = at_.world;
  ++verdict_.plans;
  world.note_activity();
  const auto second = std::chrono::duration_cast<std::chrono::seconds>(world.now());
  plans_in_second_ = second == plan_second_ ? plans_in_second_ + 1 : 1;
  plan_second_ = second;
  if (plans_in_second_ > kMostInASecond && !hostile_.is_active())
    world.violate("plans in a circle");
  if (!options_.hostile) administrator_.note_plan(from);
  at_.audit.note_unmanaged(from.controller().document().root());
  note_missing_records(at_, from.controller().document().root());
  if (options_.plan_inputs.empty()) return;
  const std::string path = base::cat(options_.plan_inputs, "/", from.name(), "-", plan.value(), "-",
                                     world.now().count() / 1000, ".xml");
  std::ofstream file(path);
  file << from.controller().document().xml().indented() << std::flush;
  if (!file) world.violate("cannot write ", path);
}

bool Cluster::all_work() const {
  return std::all_of(at_.machines.begin(), at_.machines.end(),
                     [](const auto& machine) {
                       return machine->is_working() && machine->controller().quorate() &&
                              !machine->daemon().disk().busy() &&
                              !machine->fencer().has_operations();
                     }) &&
         std::all_of(
             at_.remotes.begin(), at_.remotes.end(),
             [](const auto& machine) { return machine->powered() || machine->name() == kGuest; }) &&
         !saboteur_.changes_nodes();
}

void Cluster::watch_last_man_standing() {
  constexpr Microseconds kWindow = 10s;
  for (const auto& machine : at_.machines) {
    if (at_.world.now() - at_.network.stable_since(machine->number()) < kWindow) continue;
    at_.network.votequorum().window_passed(at_.network.quorum(machine->number()).members);
  }
  at_.world.after(1s, [this] { watch_last_man_standing(); });
}

bool Cluster::set_up() {
  World& world = at_.world;
  world.show(base::cat("configuration: ", at_.blueprint.configuration));
  const Microseconds spread = world.chance(70) ? 1ms : 2s;
  for (Host* host : at_.hosts) host->boot_after(world.between(0s, spread));
  if (at_.blueprint.quorum == QuorumMode::kLastManStanding) watch_last_man_standing();
  at_.run_for(2500ms);
  if (at_.run_until([this] { return all_work(); }, 10s)) administrator_.configure();
  if (!at_.run_until([this] { return administrator_.acknowledged() == 1; }, 10s)) {
    world.violate("a cluster without faults does not start");
    return false;
  }
  administrator_.grant_ticket();
  return true;
}

bool Cluster::heal() {
  constexpr int kMostRounds = 5;
  const auto is_quiet = [this] {
    // The stop of a deleted resource may take longer than kQuietTime.
    const auto is_busy = [](Host* host) { return host->services().runs_an_agent(); };
    return at_.world.now() - at_.world.active_at() > kQuietTime && all_work() &&
           std::ranges::none_of(at_.hosts, is_busy);
  };
  // Maintenance can keep the cluster from a repair that it then tries again and again.
  if (at_.blueprint.has(Dimension::kMaintenance) &&
      at_.run_until([this] { return all_work(); }, kHealingLimit)) {
    administrator_.end_maintenance();
  }
  for (int round = 0; round < kMostRounds; ++round) {
    if (!at_.run_until(is_quiet, kHealingLimit)) break;
    const bool was_blocked = administrator_.clean_up_blocked();
    if (administrator_.lift_restrictions() || was_blocked) continue;
    if (!options_.hostile) {
      checks_.check_healed();
      administrator_.check_acknowledged();
    }
    at_.audit.check_healed(at_.machines.front()->controller().document().root());
    return !at_.world.violation();
  }
  const bool refuses = std::ranges::any_of(at_.machines, [](const auto& machine) {
    return machine->has_controller() && machine->controller().document().xml().compact().find(
                                            "reason=\"interlock\"") != std::string::npos;
  });
  at_.world.violate(refuses ? "a refusal of the interlock outlasts the healing"
                            : "the cluster does not settle after healing");
  return false;
}

void Cluster::report() {
  const World& world = at_.world;
  verdict_.events = at_.events;
  verdict_.acknowledged = administrator_.acknowledged();
  verdict_.fencings = at_.audit.fencings();
  verdict_.faults = world.counts();
  verdict_.dimensions = at_.blueprint.dimensions;
  verdict_.exceptions = world.exceptions();
  verdict_.fingerprint = base::cat(world.trace_hash(), "-", at_.events);
  const std::optional<std::string>& violation = world.violation();
  if (!violation) return;
  std::string dimensions;
  for (const Dimension dimension : verdict_.dimensions) {
    dimensions += base::cat(", ", kDimensionNames.at(static_cast<std::size_t>(dimension)));
  }
  verdict_.violation = base::cat("seed ", options_.seed, ", ", at_.blueprint.nodes,
                                 " nodes, quorum ", to_string(at_.blueprint.quorum), dimensions,
                                 ", at ", world.now().count(), " us: ", *violation);
  for (const auto& machine : at_.machines) {
    if (!options_.verbose || !machine->has_controller()) continue;
    world.show(
        base::cat(machine->name(), " has\n", machine->controller().document().xml().indented()));
  }
}

void Cluster::cause_faults() {
  if (options_.devices) return devices_.run([this] { return heal(); });
  if (options_.splits) return splits_.run([this] { return heal(); });
  if (options_.constant_fault) {
    if (heal()) ConstantFault(at_).run();
    return;
  }
  World& world = at_.world;
  // Often the first faults hit the first start of the resources.
  at_.run_for(world.between(0s, 4s));
  saboteur_.begin();
  if (options_.hostile) hostile_.begin();
  const Microseconds drawn = world.between(5s, world.chance(85) ? 30s : 90s);
  at_.run_for(options_.faulty ? *options_.faulty : drawn);
  saboteur_.end();
  hostile_.end();
}

Verdict Cluster::run() {
  World& world = at_.world;
  if (set_up()) {
    cause_faults();
    if (heal() && options_.history) verdict_.history = check_history(at_, truth_);
    if (!world.violation() && options_.liveness) {
      verdict_.liveness_checked = check_recovery_does_not_wait(at_);
    }
  }
  report();
  return verdict_;
}

}  // namespace

Verdict simulate(const Options& options) {
  base::cross_checking = !options.hostile && !options.constant_fault && !options.witness;
  if (options.witness) return run_witness_trial(options);
  Options chosen = options;
  if (options.devices) {
    // That check assumes that a fencing takes less than a minute.
    chosen.liveness = false;
  }
  if (options.splits) {
    chosen.nodes = 2;
    chosen.quorum = QuorumMode::kTwoNode;
    chosen.remotes = 0;
    chosen.watchdogs = false;
    chosen.basic = true;
    chosen.with.clear();
  }
  if (options.constant_fault) {
    chosen.nodes = options.nodes.value_or(options.seed % 3 == 0 ? 3 : 2);
    chosen.remotes = 0;
    chosen.basic = chosen.retries = true;
  }
  if (options.hostile || options.constant_fault) {
    chosen.history = chosen.liveness = false;
  }
  return Cluster(chosen).run();
}

}  // namespace systole::simulation
