#include "tests/simulation/witness/trial.h"

#include <algorithm>

#include "tests/simulation/witness/stories.h"

namespace systole::simulation {

namespace {

class WitnessTrial : private Surroundings {
 public:
  explicit WitnessTrial(const Options& options)
      : seed_(options.seed), at_(options, *this), world_(at_.world), pair_(at_) {}

  Verdict run();

 private:
  RemoteMachine& remote(const std::string& name) override {
    return dynamic_cast<RemoteMachine&>(at_.host(name));
  }
  bool run_rack_agent(const fencing::RunAgent&, const std::function<bool()>&,
                      const std::function<void(const fencing::ActionResult&)>&) override {
    return false;
  }
  void run_fence_agent(const Machine& from, const fencing::RunAgent& order,
                       std::function<bool()> runs, std::function<void(bool)> done) override;
  bool has_power(const std::string& host) override { return at_.host(host).powered(); }
  void plan_requested(Machine&, crmd::PlanId) override {
    constexpr std::uint64_t kMostPlans = 3000;
    if (++verdict_.plans > kMostPlans) world_.violate("plans in a circle");
  }
  void plan_made(const Machine&, model::TransitionGraph&) override {}
  void interlock_refused() override { ++verdict_.refusals; }
  void fencing_requested(Machine&, const crmd::effect::Fence&) override { world_.note_activity(); }
  void manager_stopped(Machine&) override {}
  void node_added() override {}
  void replied(Machine&, const crmd::effect::ReplyCib& reply) override {
    if (reply.answer.error)
      return world_.violate("the configuration is refused: ", reply.answer.error->message);
    ++verdict_.acknowledged;
  }
  void conflict_found(Machine&, const std::string&) override { ++verdict_.conflicts; }

  void choose_tolerances();
  void cause_one_fault();
  void cause_many_faults();

  std::uint64_t seed_;
  Installation at_;
  World& world_;
  WitnessPair pair_;
  const Layout& layout_ = pair_.layout;
  Room& room_ = pair_.room;
  Verdict verdict_;
};

/// The device loses power with its node, unless the cluster depends on it.
void WitnessTrial::run_fence_agent(const Machine& from, const fencing::RunAgent& order,
                                   std::function<bool()> runs, std::function<void(bool)> done) {
  const std::size_t side = from.number().value() - 1;
  const auto plug = order.input.find("plug");
  const std::size_t target =
      plug != order.input.end() && plug->second == from.name() ? side : 1 - side;
  world_.after(world_.between(100ms, 2s), [this, side, target, action = order.action,
                                           is_running = std::move(runs), finish = std::move(done)] {
    if (!is_running() || (layout_.is_covered && room_.has(room_.places.at(target).unplugged)))
      return;
    const bool is_reached = room_.is_on_network(side);
    if (is_reached && (action == fencing::Action::kOff || action == fencing::Action::kReboot)) {
      room_.note(target, "power cuts by the device");
      room_.machine(target).crash(world_.between(10s, 30s));
    }
    finish(is_reached);
  });
}

/// Below 3 s, the kernel alone does not remove an address in time.
void WitnessTrial::choose_tolerances() {
  const auto draw = [this] { return world_.one_of<base::Milliseconds>({3s, 3s, 6s, 10s}); };
  room_.places[0].tolerance = draw();
  room_.places[1].tolerance = world_.chance(20) ? draw() : room_.places[0].tolerance;
  world_.trace("the tolerances are ", room_.places[0].tolerance.count(), " and ",
               room_.places[1].tolerance.count(), " ms");
}

void WitnessTrial::cause_one_fault() {
  const Trouble trouble = pair_.troubles.draw(Trouble::kHang, Trouble::kWipedWitness);
  // A node without a guard resets itself after 30 s, and a primary without a disk moves then.
  const bool is_slow = trouble == Trouble::kKilledGuard || trouble == Trouble::kFailedDisk;
  const Microseconds time = trouble == Trouble::kPowerFailure ? 150s : is_slow ? 70s : 40s;
  at_.run_for(world_.between(0s, 2s));
  pair_.troubles.cause(trouble, world_.random().next() % 2, time);
  at_.run_for(time - 1s);
  if (!pair_.all_serve()) return world_.violate("a service does not run after a single fault");
  const WitnessNode& winner = pair_.nodes[pair_.server_of(0).value_or(0)];
  const std::uint64_t before = winner.interruptions();
  at_.run_for(1s);
  if (!pair_.settle()) return;
  const std::uint64_t restarts = winner.interruptions() - before;
  if (restarts > 0) world_.trace("the return has interrupted the winner's services");
  room_.counts["winner's services restarted at a return"] += restarts;
}

void WitnessTrial::cause_many_faults() {
  Microseconds end{};
  for (std::int64_t left = world_.random().between(2, 7); left > 0 && !world_.violation(); --left) {
    const Trouble trouble = pair_.troubles.draw(Trouble::kHang, Trouble::kSwitchRestart);
    const Microseconds longest =
        trouble == Trouble::kPowerFailure ? 180s : world_.one_of<Microseconds>({12s, 40s, 90s});
    const Microseconds time = world_.between(500ms, longest);
    if (world_.chance(15)) choose_tolerances();
    pair_.troubles.cause(trouble, world_.random().next() % 2, time);
    end = std::max(end, world_.now() + time);
    // A third of the faults hit the recovery from the previous one.
    const Microseconds gap = world_.chance(33) ? time : 0s;
    at_.run_for(gap + world_.between(0s, 12s));
  }
  at_.run_for(std::max(end - world_.now(), 0us) + 3s);
  pair_.settle();
}

Verdict WitnessTrial::run() {
  choose_tolerances();
  pair_.set_up();
  if (pair_.settle()) cause_one_fault();
  if (!world_.violation()) run_story(pair_, seed_);
  if (!world_.violation()) cause_many_faults();
  verdict_.events = at_.events;
  verdict_.fencings = at_.audit.fencings();
  verdict_.witness = room_.counts;
  verdict_.fingerprint = base::cat(world_.trace_hash(), "-", at_.events);
  const std::optional<std::string>& violation = world_.violation();
  if (!violation) return verdict_;
  verdict_.violation = base::cat("seed ", seed_, layout_.has_device ? ", power device" : "",
                                 layout_.is_covered ? "" : ", uncovered", ", at ",
                                 world_.now().count(), " us: ", *violation);
  for (const auto& machine : at_.machines) {
    if (world_.verbose() && machine->has_controller())
      world_.show(
          base::cat(machine->name(), " has\n", machine->controller().document().xml().indented()));
  }
  return verdict_;
}

}  // namespace

Verdict run_witness_trial(const Options& options) {
  return WitnessTrial(options).run();
}

}  // namespace systole::simulation
