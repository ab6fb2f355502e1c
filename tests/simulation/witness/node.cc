#include "tests/simulation/witness/node.h"

#include <algorithm>
#include <utility>

namespace systole::simulation {

using model::ExitCode;
using model::GuardRequest;

WitnessNode::WitnessNode(Room& room, std::size_t side, const Layout& layout, EtcdModel& etcd,
                         std::deque<DrbdModel>& mirrors)
    : room_(room),
      world_(room.world),
      machine_(room.machine(side)),
      side_(side),
      layout_(layout),
      system_(world_),
      guard_(room, side, etcd,
             {.observe = [this](witness::Observation& seen) { observe(seen); },
              .renew_addresses = [this] { return renew_addresses(); }}),
      hold_([this] { return board_for_hold(); }),
      services_(layout.services.size()) {
  for (DrbdModel& drbd : mirrors) copies_.emplace_back(room, side, drbd, guard_);
  machine_.equip(*this);
}

bool WitnessNode::has_address(std::size_t service) const {
  return world_.now() < services_[service].address_end && room_.runs(side_);
}

bool WitnessNode::serves(std::size_t service) {
  return has_address(service) && room_.is_on_network(side_) && services_[service].runs_program &&
         !report().is_held &&
         (service >= copies_.size() ||
          (services_[service].is_mounted && copies_[service].drbd().can_write(side_)));
}

void WitnessNode::pause(Microseconds time) {
  room_.begin(room_.places.at(side_).paused, time);
  std::vector<Process*> all{&system_, &guard_.process(), &machine_.daemon().process(),
                            &machine_.executor().process(), &machine_.fencer().process()};
  all.reserve(all.size() + copies_.size());
  for (MirrorAgent& copy : copies_) all.push_back(&copy.watcher());
  for (Process* each : all) each->hang(time + world_.between(0us, 20ms));
}

void WitnessNode::kill_guard(Microseconds time) {
  if (!guard_.process().alive()) return;
  guard_.kill();
  system_.later(time, [this] {
    guard_.start();
    on_cib_changed();
  });
}

void WitnessNode::kill_corosync(Microseconds time) {
  guard_.set_corosync(false);
  machine_.kill_corosync();
  system_.later(time, [this] {
    world_.trace(machine_.name(), " restarts Corosync");
    machine_.restart_corosync();
    guard_.set_corosync(true);
  });
}

void WitnessNode::kill_watchers() {
  for (MirrorAgent& copy : copies_) copy.watcher().end();
}

void WitnessNode::shut_down(Microseconds time) {
  off_time_ = time;
  machine_.daemon().post(crmd::event::ShutdownRequested{});
}

void WitnessNode::stop_cluster(Microseconds time) {
  stops_only_cluster_ = true;
  shut_down(time);
}

void WitnessNode::unblock() {
  await_guard(GuardRequest::kOverride, 3s, [this](bool) {
    for (MirrorAgent& copy : copies_) copy.consent();
    machine_.fencer().confirm(room_.machine(1 - side_).name());
  });
}

std::function<void()> WitnessNode::take_snapshot() {
  std::vector<Task> parts{guard_.take_snapshot()};
  for (MirrorAgent& copy : copies_) parts.push_back(copy.take_snapshot());
  return [parts] {
    for (const Task& restore : parts) restore();
  };
}

void WitnessNode::on_manager_stopped() {
  await_guard(GuardRequest::kGoodbye, 3s, [this](bool) {
    if (std::exchange(stops_only_cluster_, false))
      return kill_corosync(std::exchange(off_time_, {}));
    system_.later(world_.between(10ms, 1s),
                  [this] { machine_.crash(std::exchange(off_time_, {}) + 5s); });
  });
}

void WitnessNode::on_boot() {
  system_.begin();
  is_read_due_ = false;
  room_.update_network();
  guard_.start();
  read_cib();
  tick();
  start_alone(60s);
}

void WitnessNode::on_power_loss() {
  system_.end();
  guard_.lose_power();
  kill_watchers();
  for (MirrorAgent& copy : copies_) {
    copy.drbd().lose_power(side_);
    copy.drbd().at(side_).published_count.reset();
  }
  for (Service& service : services_) {
    if (std::exchange(service, {}).runs_program) ++interruptions_;
  }
  room_.places.at(side_).paused = room_.places.at(side_).var_read_only = {};
  configuration_version_.clear();
  room_.update_network();
}

/// A file system also writes while its program is frozen.
void WitnessNode::tick() {
  system_.later(500ms, [this] { tick(); });
  for (std::size_t i = 0; i < copies_.size(); ++i) {
    if (services_[i].is_mounted) copies_[i].drbd().write(side_);
  }
  watch_guard();
}

/// What fencing::GuardWatch does.
void WitnessNode::watch_guard() {
  const model::WitnessReport current = guard_.board().current_report(now());
  const bool is_stuck = current.trouble == model::witness_trouble::kNoGuard && current.is_held &&
                        machine_.fencer().serves() &&
                        room_.at.network.quorum(machine_.number()).members.size() > 1;
  stuck_looks_ = is_stuck ? stuck_looks_ + 1 : 0;
  if (stuck_looks_ == 60) machine_.reset_soon();
  const std::string text = to_text(current);
  if (machine_.is_working() && std::exchange(published_report_, text) != text)
    machine_.daemon().set_attribute(std::string(model::kWitnessAttribute), text);
}

fencing::GuardAnswered WitnessNode::ask_guard(const fencing::AskGuard& question) {
  return {.operation = question.operation,
          .deposes = question.deposes,
          .says_yes = guard_.ask(question.deposes ? GuardRequest::kDepose : GuardRequest::kOutwait),
          .obstacle = model::witness_obstacle(guard_.board().current_report(now()))};
}

void WitnessNode::on_cib_changed() {
  if (!std::exchange(is_read_due_, true))
    system_.later(world_.between(1ms, 20ms), [this] { read_cib(); });
}

void WitnessNode::read_cib() {
  is_read_due_ = false;
  const xml::Element root =
      machine_.has_controller() ? machine_.controller().document().root() : xml::Element();
  const std::string version(root ? root.attribute_or("epoch", "") : "");
  if (root && std::exchange(configuration_version_, version) != version) {
    scope_ = cib::read_witness_scope(root);
    fencing_ = mirror::read_fencing(root, machine_.name(), room_.machine(1 - side_).name());
  }
  if (root)
    published_report_ =
        mirror::transient_attributes(root, machine_.name())[model::kWitnessAttribute];
  guard_.read_cib(root, scope_);
  for (MirrorAgent& copy : copies_) copy.read_cib(root, fencing_);
}

void WitnessNode::observe(witness::Observation& seen) {
  seen.in_kernel = std::ranges::count(services_, true, &Service::claims_address);
  if (!seen.has_manager)
    seen.in_kernel += std::ranges::count(services_, true, &Service::runs_program);
  seen.copies.clear();
  for (MirrorAgent& copy : copies_) {
    const DrbdModel::Side& device = copy.drbd().at(side_);
    if (device.state.is_primary) ++seen.in_kernel;
    if (device.is_up) seen.copies.emplace(copy.drbd().name(), witness::copy_state_of(device.state));
  }
}

std::chrono::seconds WitnessNode::address_lifetime() const {
  return guard_.board().is_armed ? std::chrono::seconds(guard_.board().lifetime(now())) : 86400s;
}

bool WitnessNode::renew_addresses() {
  const std::chrono::seconds lifetime = address_lifetime();
  bool has_restored = false;
  for (Service& service : services_) {
    if (report().is_held) service.address_end = std::min(service.address_end, world_.now());
    if (!service.claims_address || lifetime == 0s) continue;
    has_restored = has_restored || service.address_end <= world_.now();
    // The kernel's timer is coarse.
    service.address_end = world_.now() + lifetime + world_.between(0s, 1s);
  }
  return has_restored;
}

/// executor::Hold reads the real clock, so it gets a lease that has ended or never ends.
witness::Board WitnessNode::board_for_hold() const {
  witness::Board board = guard_.board();
  board.lease_end = board.has_lease(now()) ? base::Milliseconds::max() : 0ms;
  return board;
}

void WitnessNode::await_guard(GuardRequest request, Microseconds patience,
                              const std::function<void(bool)>& done) {
  const bool says_yes = guard_.ask(request);
  if (says_yes || patience <= 0s) return done(says_yes);
  system_.later(200ms,
                [this, request, patience, done] { await_guard(request, patience - 200ms, done); });
}

bool WitnessNode::waits_alone() const {
  const cluster::Quorum& quorum = room_.at.network.quorum(machine_.number());
  return machine_.has_controller() && !quorum.quorate && quorum.members.size() == 1;
}

/// What `systole cluster lone-start` does.
void WitnessNode::start_alone(Microseconds delay) {
  system_.later(delay, [this] {
    if (!waits_alone()) return;
    await_guard(GuardRequest::kTake, 35s, [this](bool is_sole) {
      if (!is_sole) return start_alone(30s);
      if (waits_alone()) fence_absent_peer();
    });
  });
}

void WitnessNode::fence_absent_peer() {
  const std::string peer = room_.machine(1 - side_).name();
  const auto go_on = [this](bool is_fenced) {
    if (!is_fenced || !waits_alone()) return start_alone(30s);
    room_.note(side_, "lone starts");
    room_.at.network.votequorum().unblock({machine_.number()});
    room_.at.network.recalculate(50ms);
  };
  const bool is_drained = layout_.drained_side == 1 - side_;
  if (is_drained && (!layout_.has_device || room_.machine(1 - side_).powered())) {
    return await_guard(GuardRequest::kDepose, 35s, [this, peer, go_on](bool is_deposed) {
      if (is_deposed && waits_alone()) machine_.fencer().confirm(peer);
      go_on(is_deposed);
    });
  }
  machine_.fencer().fence(
      peer, is_drained ? fencing::Action::kOff : fencing::Action::kReboot, {.delay = std::nullopt},
      [go_on](const fencing::HistoryEntry& entry) { go_on(entry.result.ok()); });
}

void WitnessNode::run_agent(const AgentRun& run) {
  const std::optional<executor::AgentResult> held =
      hold_.before_run(run.order.run, run.order.operation);
  system_.later(held ? 0us : world_.between(2ms, 200ms),
                [this, held, shared = std::make_shared<const AgentRun>(run)] {
                  if (!held) return continue_agent(shared, world_.now());
                  ++room_.counts["held operations"];
                  if (shared->runs()) shared->done(*held);
                });
}

void WitnessNode::continue_agent(const std::shared_ptr<const AgentRun>& run, Microseconds begin) {
  if (!run->runs()) return;
  const executor::Operation& operation = run->order.operation;
  const Microseconds elapsed = world_.now() - begin;
  const std::optional<ExitCode> code = act(operation, elapsed);
  if (!operation.recurring()) world_.note_activity();
  if (!code && elapsed < operation.timeout)
    return system_.later(200ms, [this, run, begin] { continue_agent(run, begin); });
  const executor::AgentResult result = hold_.after_run(
      run->order.run, operation,
      {.code = code.value_or(ExitCode::kGenericError),
       .status = code ? model::ExecutionStatus::kDone : model::ExecutionStatus::kTimedOut});
  if (!operation.recurring() || (code != ExitCode::kOk && code != ExitCode::kRunningPromoted)) {
    world_.trace(machine_.name(), ": agent ends ", operation.action, " of ", operation.resource,
                 " with ", static_cast<int>(result.code), result.was_held ? ", held" : "");
  }
  run->done(result);
}

std::optional<ExitCode> WitnessNode::act(const executor::Operation& operation,
                                         Microseconds elapsed) {
  const std::string& id = operation.resource;
  for (std::size_t i = 0; i < services_.size(); ++i) {
    if (!id.starts_with(layout_.services[i])) continue;
    if (id.ends_with("-mount")) return act_on_mount(i, operation.action);
    if (id.ends_with("-ip")) return act_on_address(services_[i], operation.action);
    if (id.ends_with("-program")) return act_on_program(services_[i], operation.action);
    return copies_.at(i).act(operation, elapsed);
  }
  // The power device.
  return operation.action == "monitor" ? ExitCode::kNotRunning : ExitCode::kOk;
}

std::optional<ExitCode> WitnessNode::act_on_mount(std::size_t service, const std::string& action) {
  bool& is_mounted = services_[service].is_mounted;
  DrbdModel& drbd = copies_.at(service).drbd();
  if (action == "monitor") return is_mounted ? ExitCode::kOk : ExitCode::kNotRunning;
  if (is_mounted == (action == "start")) return ExitCode::kOk;
  if (!drbd.at(side_).state.is_primary) return ExitCode::kGenericError;
  if (drbd.fails_requests(side_) && action == "start") return ExitCode::kGenericError;
  if (!drbd.can_write(side_) && !drbd.fails_requests(side_)) return std::nullopt;
  drbd.write(side_);
  is_mounted = !is_mounted;
  return ExitCode::kOk;
}

ExitCode WitnessNode::act_on_address(Service& service, const std::string& action) {
  if (action == "monitor")
    return world_.now() < service.address_end ? ExitCode::kOk : ExitCode::kNotRunning;
  const bool starts = action == "start";
  if (starts && guard_.board().is_armed && !guard_.board().has_lease(now()))
    return ExitCode::kGenericError;
  service.claims_address = starts;
  service.address_end = world_.now() + (starts ? address_lifetime() : 0s);
  return ExitCode::kOk;
}

ExitCode WitnessNode::act_on_program(Service& service, const std::string& action) {
  if (service.runs_program && report().is_held) return ExitCode::kGenericError;
  if (action == "monitor") return service.runs_program ? ExitCode::kOk : ExitCode::kNotRunning;
  if (service.runs_program && action == "stop") ++interruptions_;
  service.runs_program = action == "start";
  return ExitCode::kOk;
}

}  // namespace systole::simulation
