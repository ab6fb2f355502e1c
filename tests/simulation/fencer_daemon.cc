#include "tests/simulation/fencer_daemon.h"

#include <utility>

#include "fencing/core/step.h"
#include "fencing/core/trust.h"
#include "fencing/core/watchdog.h"
#include "fencing/shell/cib_reader.h"
#include "fencing/shell/codec.h"
#include "fencing/shell/standing.h"
#include "lib/cib/fence_devices.h"
#include "tests/simulation/audit.h"
#include "tests/simulation/machine.h"

namespace systole::simulation {

namespace {
/// Only controllers unfence or report a loss of contact here, and the fencer recognizes them by
/// this name.
constexpr const char* kControllerClient = "pacemaker-controld.1";
}  // namespace

FencerDaemon::FencerDaemon(Machine& machine)
    : machine_(machine),
      world_(machine.site().world),
      process_(world_),
      link_(world_, machine.site().network, process_,
            {.on_view = [this](const cluster::View& view) { on_view(view); },
             .on_message = [this](const cluster::Member& sender,
                                  const std::string& bytes) { on_message(sender, bytes); },
             .on_quorum = [this](const cluster::Quorum& quorum) { on_quorum(quorum); }}) {}

void FencerDaemon::start() {
  process_.begin();
  state_ = {};
  state_.self = {.number = machine_.number(),
                 .name = machine_.name(),
                 .incarnation = {.id = machine_.incarnation(), .watchdog = machine_.watchdog()}};
  serving_ = false;
  answers_.clear();
  timers_.clear();
  agents_.clear();
  link_.join(machine_.number(), GroupName::kFencers);
  fencing::Configuration unread;
  unread.read = false;
  configure(std::move(unread));
  feed(fencing::VersionRead{});
  read_configuration();
}

void FencerDaemon::end(cluster::LeaveReason reason) {
  if (!process_.alive()) return;
  process_.end();
  link_.leave(reason);
}

std::vector<std::string> FencerDaemon::fence_targets() const {
  std::vector<std::string> targets;
  for (const fencing::Operation& operation : state_.operations) {
    if (operation.entry.action != fencing::Action::kOn) targets.push_back(operation.entry.target);
  }
  return targets;
}

void FencerDaemon::read_configuration() {
  process_.later(world_.between(100us, 5ms), [this] {
    if (!machine_.has_controller()) return;
    configure(
        fencing::read_configuration(machine_.controller().document().root(), machine_.name()));
    const cib::Version version = machine_.controller().document().version();
    feed(fencing::VersionRead{{version.admin_epoch, version.epoch},
                              cib::fence_devices_digest(machine_.controller().document().root())});
  });
}

void FencerDaemon::nodes_changed() {
  process_.later(world_.extra().between(100us, 20ms), [this] {
    on_quorum(machine_.site().network.quorum(machine_.number()));
    if (process_.alive()) read_configuration();
  });
}

void FencerDaemon::configure(fencing::Configuration configuration) {
  for (const cluster::ConfiguredNode& node : machine_.site().nodes) {
    configuration.node_ids.emplace(node.name, node.number.value());
  }
  for (fencing::Device& device : configuration.devices) {
    device.capabilities = {.known = true, .plug = true};
  }
  fencing::configure_watchdog(configuration, machine_.watchdog());
  if (configuration != state_.configuration) {
    feed(fencing::ConfigurationChanged{std::move(configuration)});
  }
}

void FencerDaemon::fence(const std::string& target, fencing::Action action,
                         const fencing::FenceOrder& order, Answer answer) {
  const fencing::Token token(++serial_);
  if (answer) answers_[token] = std::move(answer);
  process_.later(100us, [this, token, target, action, order] {
    feed(fencing::FenceRequested{.token = token,
                                 .id = base::cat(machine_.name(), "-", token.value()),
                                 .target = target,
                                 .action = action,
                                 .order = order,
                                 .client = action == fencing::Action::kOn || order.lost_contact
                                               ? kControllerClient
                                               : "client",
                                 .client_id = "1"});
  });
}

void FencerDaemon::monitor(const std::string& device) {
  process_.later(100us, [this, device, token = fencing::Token(++serial_)] {
    feed(fencing::ExecRequested{.token = token, .device = device, .target = {}, .timeout = 40s});
  });
}

std::vector<fencing::DeviceFault> FencerDaemon::faults() const {
  return fencing::known_faults(state_);
}

void FencerDaemon::confirm(const std::string& target) {
  const fencing::Token token(++serial_);
  process_.later(100us, [this, token, target] {
    feed(fencing::ConfirmRequested{.token = token,
                                   .id = base::cat(machine_.name(), "-", token.value()),
                                   .target = target,
                                   .client = "operator",
                                   .client_id = "2"});
  });
}

void FencerDaemon::on_view(const cluster::View& view) {
  if (state_.configuration.turn > 0ms && machine_.has_controller()) {
    feed(fencing::StandingRead{
        fencing::read_standing(machine_.controller().document().root(), machine_.name())});
  }
  fencing::ViewChanged event;
  for (const cluster::Member& member : view.members) event.members.insert(member.node);
  for (const cluster::Member& member : view.joined) event.joined.insert(member.node);
  feed(std::move(event));
}

void FencerDaemon::on_message(const cluster::Member& sender, const std::string& bytes) {
  base::Result<fencing::Message> message = fencing::decode(bytes);
  if (!message) {
    world_.violate("a fencer cannot read a message: ", message.error().message);
    return;
  }
  feed(fencing::Delivered{{.sender = sender.node, .message = std::move(*message)}});
  if (!process_.alive() || serving_ || !state_.sync.complete) return;
  serving_ = true;
  machine_.daemon().connect_fencer();
}

void FencerDaemon::on_quorum(const cluster::Quorum& quorum) {
  feed(fencing::QuorumChanged{
      .quorate = quorum.quorate,
      .two_node = quorum.two_node,
      .members = {quorum.members.begin(), quorum.members.end()},
      .split_possible = cluster::expected_votes_allow_split(quorum, machine_.site().nodes),
      .device_sync_timeout = quorum.device_sync_timeout});
}

void FencerDaemon::feed(fencing::Event event) {
  const std::uint64_t id = process_.id();
  if (id == 0) return;
  const std::int64_t wall = machine_.clock().wall().count();
  const fencing::Input input{.steady = fencing::SteadyTime(machine_.clock().steady()),
                             .wall = {.seconds = wall / 1000, .nanoseconds = wall % 1000 * 1000000},
                             .random = world_.random().next(),
                             .event = std::move(event)};
  for (const fencing::Effect& effect : fencing::step(state_, input)) {
    if (process_.may_continue(id)) carry_out(effect);
  }
}

void FencerDaemon::carry_out(const fencing::Effect& effect) {
  if (const auto* multicast = std::get_if<fencing::Multicast>(&effect)) {
    link_.multicast(fencing::encode(multicast->message));
  } else if (const auto* run = std::get_if<fencing::RunAgent>(&effect)) {
    run_agent(*run);
  } else if (const auto* kill = std::get_if<fencing::KillAgent>(&effect)) {
    agents_.erase(kill->run);
  } else if (const auto* timer = std::get_if<fencing::ArmTimer>(&effect)) {
    arm(*timer);
  } else if (const auto* cancel = std::get_if<fencing::CancelTimer>(&effect)) {
    timers_.erase(cancel->timer);
  } else if (const auto* reply = std::get_if<fencing::FenceReply>(&effect)) {
    if (const auto answer = answers_.extract(reply->token)) answer.mapped()(reply->entry);
  } else if (const auto* notice = std::get_if<fencing::FenceNotice>(&effect)) {
    const fencing::HistoryEntry& entry = notice->entry;
    if (entry.result.ok() && entry.action != fencing::Action::kOn) {
      machine_.site().audit.fencing_succeeded(entry.id, entry.target);
    }
    machine_.daemon().observe_fencing(entry);
  } else if (std::holds_alternative<fencing::HistoryNotice>(effect)) {
    machine_.daemon().list_fencings_in_flight();
  } else if (const auto* line = std::get_if<fencing::LogLine>(&effect)) {
    world_.trace(machine_.name(), " fencer: ", line->text);
  } else if (const auto* question = std::get_if<fencing::AskGuard>(&effect)) {
    process_.later(0us,
                   [this, answer = machine_.equipment()->ask_guard(*question)] { feed(answer); });
  } else if (std::holds_alternative<fencing::ResetNode>(effect)) {
    machine_.reset_soon();
  } else if (std::holds_alternative<fencing::LeftOut>(effect)) {
    machine_.kill(Daemon::kFencer);
  } else if (const auto* stay_out = std::get_if<fencing::StayOut>(&effect)) {
    world_.violate("a fencer stays out although all speak level 1: ", stay_out->reason);
  }
}

void FencerDaemon::arm(const fencing::ArmTimer& order) {
  timers_[order.timer] = ++serial_;
  process_.later(order.after, [this, key = order.timer, serial = serial_] {
    const auto armed = timers_.find(key);
    if (armed == timers_.end() || armed->second != serial) return;
    timers_.erase(armed);
    feed(fencing::TimerFired{key});
  });
}

void FencerDaemon::run_agent(const fencing::RunAgent& order) {
  agents_.insert(order.run);
  const auto runs = [this, id = process_.id(), run = order.run] {
    return id == process_.id() && agents_.contains(run);
  };
  const auto finish = [this, runs, run = order.run](const fencing::ActionResult& result) {
    if (!runs()) return;
    agents_.erase(run);
    process_.run([this, run, result] {
      if (!state_.split.holds.empty()) feed(fencing::ServiceNetworkRead{!has_service_network_});
      feed(fencing::AgentFinished{run, result});
    });
  };
  world_.after(order.timeout, [finish] {
    finish(fencing::failure(fencing::ExecutionStatus::kTimeout, "the agent timed out"));
  });
  if (machine_.site().surroundings.run_rack_agent(order, runs, finish)) return;
  machine_.site().surroundings.run_fence_agent(
      machine_, order, runs, [this, order, finish](bool succeeded) {
        if (succeeded && order.action == fencing::Action::kStatus &&
            !machine_.site().surroundings.has_power(order.input.at("plug"))) {
          return finish({fencing::ExecutionStatus::kError, 2, "the target is off", ""});
        }
        finish(succeeded ? fencing::success()
                         : fencing::failure(fencing::ExecutionStatus::kDone, "the device failed"));
      });
}

}  // namespace systole::simulation
