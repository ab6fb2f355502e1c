#include "tests/simulation/witness/trial.h"

#include <algorithm>
#include <deque>

#include "tests/simulation/witness/troubles.h"

namespace systole::simulation {

namespace {

class WitnessTrial : private Surroundings {
 public:
  explicit WitnessTrial(const Options& options)
      : seed_(options.seed),
        at_(options, *this),
        world_(at_.world),
        layout_(draw_layout(world_.random())),
        room_(at_),
        etcd_(room_),
        troubles_(room_, etcd_, mirrors_, nodes_) {
    for (std::size_t i = 0; i < layout_.mirrors; ++i)
      mirrors_.emplace_back(room_, layout_.services[i]);
    for (const std::size_t side : {0U, 1U})
      nodes_.emplace_back(room_, side, layout_, etcd_, mirrors_);
    at_.after_event = [this] { check(); };
  }

  Verdict run();

 private:
  base::ProtocolRange protocol() override { return base::kSupportedProtocol; }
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

  void tick();
  void check();
  bool all_serve();
  std::string_view unsettled();
  bool settle();
  void set_up();
  void cause_one_fault();
  void cause_many_faults();

  std::uint64_t seed_;
  Installation at_;
  World& world_;
  Layout layout_;
  Room room_;
  EtcdModel etcd_;
  std::deque<DrbdModel> mirrors_;
  std::deque<WitnessNode> nodes_;
  Troubles troubles_;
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

void WitnessTrial::tick() {
  world_.after(200ms, [this] { tick(); });
  for (DrbdModel& drbd : mirrors_) drbd.tick();
}

void WitnessTrial::check() {
  for (std::size_t i = 0; i < layout_.services.size(); ++i) {
    if (nodes_[0].has_address(i) && nodes_[1].has_address(i))
      world_.violate("the address of ", layout_.services[i], " is on both nodes");
  }
  if (nodes_[0].report().is_sole && nodes_[1].report().is_sole)
    world_.violate("both nodes are sole");
}

bool WitnessTrial::all_serve() {
  for (std::size_t i = 0; i < layout_.services.size(); ++i) {
    if (!nodes_[0].serves(i) && !nodes_[1].serves(i)) return false;
  }
  return true;
}

/// Empty if the cluster is at rest, and either node could take over.
std::string_view WitnessTrial::unsettled() {
  if (!all_serve()) return "a service does not run";
  for (const std::size_t side : {0U, 1U}) {
    Machine& machine = room_.machine(side);
    const model::WitnessReport& report = nodes_[side].report();
    if (!machine.is_working() || !report.hears_peer) return "a node is missing";
    if (machine.fencer().has_operations()) return "a fencing does not end";
    if (!nodes_[side].has_current_copies()) return "a copy is not current";
    if (!report.is_clear || report.is_barred) return "a node stays sole or barred";
    if (!etcd_.is_wiped() && !(report.trouble.empty() && etcd_.holder().empty()))
      return "the record is not free";
  }
  return world_.now() - world_.active_at() < 3s ? "the cluster stays busy" : "";
}

bool WitnessTrial::settle() {
  // This is less than cluster-recheck-interval, which must not be needed.
  if (!at_.run_until([this] { return unsettled().empty(); }, 600s)) {
    world_.violate("all faults have ended, but ", unsettled());
    return false;
  }
  world_.trace("the cluster has settled");
  if (!etcd_.is_wiped()) return true;
  etcd_.create_record();
  return settle();
}

void WitnessTrial::set_up() {
  world_.show(layout_.configuration);
  for (Host* host : at_.hosts) host->boot();
  tick();
  at_.run_for(8s);
  crmd::event::CibCall call{crmd::CallToken(1), {}};
  call.request.operation = "cib_modify";
  call.request.section = "configuration";
  call.request.options = (cib::CallOption::kCanCreate | cib::CallOption::kMixedUpdate).bits();
  call.request.input = layout_.configuration;
  at_.any_machine().daemon().post(std::move(call));
}

void WitnessTrial::cause_one_fault() {
  const Trouble trouble = troubles_.draw(Trouble::kHang, Trouble::kPowerFailure);
  const Microseconds time = trouble == Trouble::kPowerFailure ? 150s : 40s;
  at_.run_for(world_.between(0s, 2s));
  troubles_.cause(trouble, world_.random().next() % 2, time);
  at_.run_for(time - 1s);
  if (!all_serve()) return world_.violate("a service does not run after a single fault");
  const std::size_t side = nodes_[0].serves(0) ? 0 : 1;
  const std::uint64_t before = nodes_[side].interruptions();
  if (!settle()) return;
  const std::uint64_t restarts = nodes_[side].interruptions() - before;
  if (restarts > 0) world_.trace("the return has interrupted the winner's services");
  room_.counts["winner's services restarted at a return"] += restarts;
}

void WitnessTrial::cause_many_faults() {
  Microseconds end{};
  for (std::int64_t left = world_.random().between(2, 7); left > 0 && !world_.violation(); --left) {
    const Trouble trouble = troubles_.draw(Trouble::kHang, Trouble::kWipedWitness);
    const Microseconds longest =
        trouble == Trouble::kPowerFailure ? 180s : world_.one_of<Microseconds>({12s, 40s, 90s});
    const Microseconds time = world_.between(500ms, longest);
    troubles_.cause(trouble, world_.random().next() % 2, time);
    end = std::max(end, world_.now() + time);
    // A third of the faults hit the recovery from the previous one.
    const Microseconds gap = world_.chance(33) ? time : 0s;
    at_.run_for(gap + world_.between(0s, 12s));
  }
  at_.run_for(std::max(end - world_.now(), 0us) + 3s);
  settle();
}

Verdict WitnessTrial::run() {
  set_up();
  if (settle()) cause_one_fault();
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
