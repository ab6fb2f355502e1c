#include "tests/simulation/witness/guard_daemon.h"

#include <algorithm>
#include <utility>

#include "fencing/shell/standing.h"
#include "fencing/witness/configuration.h"

namespace systole::simulation {

GuardDaemon::GuardDaemon(Room& room, std::size_t side, EtcdModel& etcd, Kernel kernel)
    : room_(room),
      world_(room.world),
      place_(room.places.at(side)),
      machine_(room.machine(side)),
      side_(side),
      etcd_(etcd),
      kernel_(std::move(kernel)),
      process_(world_),
      link_(world_, room.at.network, process_,
            {.on_view = [this](const cluster::View&) { send_last(); },
             .on_message = [this](const cluster::Member& sender,
                                  const std::string& text) { receive(sender, text); },
             .on_quorum =
                 [this](const cluster::Quorum& quorum) {
                   if (has_corosync_) seen_.is_peer_member = quorum.members.size() > 1;
                   step(witness::Tick{});
                 }}) {}

void GuardDaemon::start() {
  process_.begin();
  const auto promises = witness::parse_promises(to_text(guard_ ? guard_->promises() : on_disk_));
  const auto memory = witness::parse_boot_memory(guard_ ? to_text(guard_->memory()) : "");
  guard_ = std::make_unique<witness::Guard>(base::cat(process_.lives()), machine_.clock().steady(),
                                            promises.value_or(witness::Promises()),
                                            memory.value_or(witness::BootMemory()));
  seen_ = {
      .name = machine_.name(), .running = guard_->memory().running.value_or(0), .saved = on_disk_};
  last_message_.clear();
  is_saving_ = false;
  if (has_corosync_) link_.join(machine_.number(), GroupName::kGuards);
  tick();
}

void GuardDaemon::kill() {
  if (process_.alive() && has_corosync_) link_.leave(cluster::LeaveReason::kProcessDown);
  process_.end();
}

void GuardDaemon::lose_power() {
  kill();
  guard_.reset();
  board_ = {};
  has_corosync_ = true;
}

void GuardDaemon::set_corosync(bool runs) {
  has_corosync_ = runs;
  seen_.is_peer_member.reset();
  if (runs && process_.alive()) link_.join(machine_.number(), GroupName::kGuards);
}

void GuardDaemon::read_cib(xml::Element root, const cib::WitnessScope& scope) {
  if (!process_.alive()) return;
  seen_.has_manager = static_cast<bool>(root);
  if (!root) return;
  seen_.configuration = witness::read_configuration(root, seen_.name, scope);
  board_.exempt = scope.exempt;
  seen_.is_drained = fencing::read_standing(root, seen_.name) == fencing::Standing::kDrained;
  std::int64_t running = 0;
  for (const std::string_view id : fencing::read_active_resources(root, seen_.name))
    running += std::ranges::count(scope.single, id);
  if (std::exchange(seen_.running, running) != running)
    process_.run([this] { step(witness::Tick{}); });
}

bool GuardDaemon::ask(model::GuardRequest request, const std::string& mirror_name) {
  return process_.alive() && !process_.hangs() && step(witness::Asked{request, mirror_name});
}

void GuardDaemon::tick() {
  process_.later(tick_interval_, [this] { tick(); });
  seen_.has_carrier = !room_.has(place_.without_carrier);
  step(witness::Tick{});
}

bool GuardDaemon::step(const witness::Event& event) {
  seen_.now = machine_.clock().steady();
  seen_.id = etcd_.id();
  if (seen_.is_peer_member) seen_.tolerance = place_.tolerance;
  kernel_.observe(seen_);
  const std::size_t promises = guard_->promises().promised.size();
  const witness::Decision decision = guard_->step(seen_, event);
  if (decision.must_reset) {
    room_.note(side_, "resets by the guard");
    kill();
    machine_.reset_soon();
    return false;
  }
  tick_interval_ = decision.tick;
  if (decision.probes_corosync && has_corosync_) seen_.corosync_answered_at = seen_.now;
  if (guard_->promises().promised.size() > promises) room_.note(side_, "promises");
  publish(decision, std::holds_alternative<witness::Tick>(event));
  if (decision.call) call(*decision.call);
  if (decision.message) {
    last_message_ = to_text(*decision.message);
    send_last();
  }
  save();
  return decision.says_yes;
}

void GuardDaemon::publish(const witness::Decision& decision, bool is_tick) {
  if (decision.report != board_.report) {
    world_.trace(seen_.name, " guard: ", to_text(decision.report), "; ", to_text(guard_->memory()),
                 "; ", to_text(guard_->promises()));
    if (decision.report.is_held && !board_.report.is_held) room_.note(side_, "holds");
    board_.report = decision.report;
  }
  const bool had_lease = board_.has_lease(seen_.now);
  const bool is_renewed =
      board_.lease_end != decision.address_end || board_.is_armed != decision.needs_lease;
  board_.lease_end = decision.address_end;
  board_.is_armed = decision.needs_lease;
  if (!had_lease && board_.has_lease(seen_.now)) ++board_.lapses;
  if ((is_renewed || is_tick) && kernel_.renew_addresses()) ++board_.lapses;
  board_.is_active = decision.is_active;
  if (decision.message && !decision.message->accepts.empty())
    board_.last_fencing = decision.message->accepts;
  board_.written_at = seen_.now;
}

void GuardDaemon::send_last() {
  if (has_corosync_ && !last_message_.empty()) link_.multicast(last_message_);
}

void GuardDaemon::receive(const cluster::Member& sender, const std::string& text) {
  if (sender.node == machine_.number()) return;
  const std::optional<witness::PeerMessage> message = witness::parse_peer_message(text);
  if (!message) return world_.violate("a guard cannot read the message ", text);
  step(*message);
}

void GuardDaemon::call(const witness::RecordCall& request) {
  etcd_.call(side_, request, [this, id = process_.id()](const witness::RecordResult& result) {
    if (id == process_.id()) process_.run([this, result] { step(result); });
  });
}

void GuardDaemon::save() {
  if (is_saving_ || seen_.saved == guard_->promises()) return;
  is_saving_ = true;
  seen_.saved.reset();
  const bool fails = room_.has(place_.var_full) || room_.has(place_.var_read_only);
  const Microseconds time =
      fails ? 1s : room_.rest_of(place_.var_stalled) + world_.between(1ms, 50ms);
  process_.later(time, [this, fails, promises = guard_->promises()] {
    is_saving_ = false;
    if (!fails) seen_.saved = on_disk_ = promises;
    step(witness::Tick{});
  });
}

}  // namespace systole::simulation
