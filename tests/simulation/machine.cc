#include "tests/simulation/machine.h"

#include <algorithm>
#include <utility>

#include "crmd/core/operations/remote_nodes.h"
#include "lib/base/strings.h"

namespace systole::simulation {

namespace effect = crmd::effect;
namespace event = crmd::event;

Machine::Machine(Schedule& schedule, Random& random, const Faults& faults,
                 Surroundings& surroundings, std::vector<crmd::ConfiguredNode> nodes,
                 crmd::NodeNumber number)
    : schedule_(schedule),
      random_(random),
      faults_(faults),
      surroundings_(surroundings),
      nodes_(std::move(nodes)),
      number_(number),
      agents_(schedule, random, faults, kWallBase) {
  for (const crmd::ConfiguredNode& node : nodes_) {
    if (node.number == number) name_ = node.name;
  }
}

crmd::Now Machine::now() const {
  const auto steady = std::chrono::duration_cast<crmd::Milliseconds>(schedule_.now());
  return {steady, std::chrono::seconds(kWallBase) + steady, 0};
}

void Machine::power_on() {
  powered_ = true;
  ++boots_;
}

void Machine::power_off() {
  kill_controller();
  agents_.power_off();
  powered_ = false;
  checkpoint_.clear();
  first_start_.reset();
  starts_ = 0;
  disk_free_at_ = {};
}

void Machine::start_controller() {
  checkpoint_.clear();
  respawn_controller();
}

void Machine::respawn_controller() {
  if (++starts_ == 1) first_start_ = schedule_.now();
  controller_ = std::make_unique<crmd::Controller>(nullptr);
  process_ = random_.next() | 1;
  event::Started started;
  started.self = number_;
  started.incarnation = base::cat(name_, "-boot-", boots_);
  started.process = process_;
  started.transition_uuid = base::cat("simulated-", process_);
  started.nodes = nodes_;
  started.watchdog = surroundings_.watchdog();
  started.capacity.processors = number_.value();
  started.stored = disk_.stored;
  started.protocol = surroundings_.protocol();
  started.checkpoint = std::exchange(checkpoint_, {});
  step(started);
  list_conflicts(true);
  later(Microseconds(random_.between(100, 50000)), [this] { connect_executor(); });
}

void Machine::kill_controller() {
  controller_.reset();
  hangs_ = false;
  missed_.clear();
  unsaved_conflicts_.clear();
  disk_free_at_ = std::min(disk_free_at_, schedule_.now());
  timers_.clear();
  links_.clear();
  agents_.disconnect();
}

void Machine::hang(Microseconds time) {
  if (!controller_ || hangs_) return;
  hangs_ = true;
  later(time, [this] {
    hangs_ = false;
    for (const crmd::Event& event : std::exchange(missed_, {})) step(event);
  });
}

void Machine::connect_executor() {
  event::ExecutorConnected connected =
      agents_.connect([this](const event::OperationFinished& finished) {
        // The connection keeps the order.
        result_at_ = std::max(result_at_ + Microseconds(1),
                              schedule_.now() + Microseconds(random_.between(20, 300)));
        later(result_at_ - schedule_.now(), [this, finished] { step(finished); });
      });
  step(connected);
}

void Machine::later(Microseconds delay, std::function<void()> what) {
  schedule_.after(delay, [this, process = process_, what = std::move(what)] {
    if (controller_ && process == process_) what();
  });
}

void Machine::step(const crmd::Event& event) {
  if (!controller_) return;
  if (hangs_) {
    missed_.push_back(event);
    return;
  }
  if (std::holds_alternative<crmd::event::ViewChanged>(event)) {
    generation_brought_ = controller_->generation();
  }
  crmd::Effects effects = controller_->step(event, now());
  const std::uint64_t process = process_;
  for (crmd::Effect& effect : effects) {
    if (!controller_ || process != process_) return;
    carry_out(effect);
  }
}

void Machine::carry_out(crmd::Effect& order) {
  if (auto* multicast = std::get_if<effect::Multicast>(&order)) {
    surroundings_.multicast(*this, std::move(multicast->bytes));
  } else if (const auto* execute = std::get_if<effect::Execute>(&order)) {
    this->execute(*execute);
  } else if (const auto* cancelled = std::get_if<effect::CancelOperation>(&order)) {
    cancel(*cancelled);
  } else if (const auto* forgotten = std::get_if<effect::ForgetResource>(&order)) {
    forget(*forgotten);
  } else if (const auto* release = std::get_if<effect::ReleaseResult>(&order)) {
    agents_.release(release->receipt);
  } else if (const auto* write = std::get_if<effect::Persist>(&order)) {
    persist(*write);
  } else if (const auto* timer = std::get_if<effect::ArmTimer>(&order)) {
    arm(*timer);
  } else if (const auto* disarmed = std::get_if<effect::CancelTimer>(&order)) {
    timers_.erase(disarmed->timer);
  } else if (const auto* fence = std::get_if<effect::Fence>(&order)) {
    surroundings_.fence(*this, *fence);
  } else if (const auto* plan = std::get_if<effect::Plan>(&order)) {
    surroundings_.plan(*this, *plan);
  } else if (const auto* reply = std::get_if<effect::ReplyCib>(&order)) {
    surroundings_.replied(*this, *reply);
  } else if (const auto* log = std::get_if<effect::Log>(&order)) {
    surroundings_.trace(base::cat(name_, ": ", log->message));
  } else if (const auto* conflict = std::get_if<effect::KeepConflict>(&order)) {
    keep_conflict(*conflict);
  } else if (const auto* checkpoint = std::get_if<effect::Checkpoint>(&order)) {
    change_checkpoint(*checkpoint);
  } else if (const auto* exit = std::get_if<effect::Exit>(&order)) {
    surroundings_.trace(base::cat(name_, " exits: ", exit->reason));
    const effect::Exit copy = *exit;
    surroundings_.controller_exited(*this, copy);
    kill_controller();
  }
}

RemoteLink& Machine::link_to(const std::string& remote) {
  std::unique_ptr<RemoteLink>& link = links_[remote];
  if (!link) {
    RemoteLink::Process process{
        .later = [this](Microseconds delay,
                        std::function<void()> what) { later(delay, std::move(what)); },
        .deliver =
            [this](const crmd::Event& event) {
              later(Microseconds(0), [this, event] { step(event); });
            },
        .wall_seconds = [this] { return crmd::wall_seconds(now()); }};
    link = std::make_unique<RemoteLink>(surroundings_.remote(remote), std::move(process));
  }
  return *link;
}

Agents* Machine::agents_of(const std::string& remote) {
  if (remote.empty()) return &agents_;
  const auto found = links_.find(remote);
  return found == links_.end() ? nullptr : found->second->agents();
}

void Machine::execute(const effect::Execute& order) {
  surroundings_.trace(base::cat(name_, " executes ", order.operation.key, " ",
                                order.operation.transition_key, order.remote.empty() ? "" : " on ",
                                order.remote));
  if (crmd::is_connection(order.operation)) {
    link_to(order.operation.resource).execute(order.operation);
  } else if (Agents* agents = agents_of(order.remote)) {
    agents->execute(order.operation);
  }
}

void Machine::cancel(const effect::CancelOperation& order) {
  if (const auto link = links_.find(order.resource); link != links_.end()) {
    link->second->cancel(order);
  } else if (Agents* agents = agents_of(order.remote)) {
    agents->cancel(order);
  }
}

void Machine::forget(const effect::ForgetResource& order) {
  if (const auto link = links_.find(order.resource); link != links_.end()) {
    link->second->forget();
  } else if (Agents* agents = agents_of(order.remote)) {
    agents->forget(order.resource);
  }
}

void Machine::arm(const effect::ArmTimer& order) {
  const std::uint64_t serial = ++timer_count_;
  timers_[order.timer] = serial;
  later(Microseconds(order.delay), [this, timer = order.timer, serial] {
    const auto armed = timers_.find(timer);
    if (armed == timers_.end() || armed->second != serial) return;
    timers_.erase(armed);
    step(event::TimerFired{timer});
  });
}

void Machine::write(std::function<void(bool)> done) {
  Microseconds time(random_.between(500, 8000));
  if (random_.chance(faults_.disk_slow)) time = Microseconds(random_.between(200000, 2000000));
  if (random_.chance(faults_.disk_hangs)) time = Microseconds(random_.between(4000000, 60000000));
  disk_free_at_ = std::max(disk_free_at_, schedule_.now()) + time;
  later(disk_free_at_ - schedule_.now(),
        [done = std::move(done), full = random_.chance(faults_.disk_full)] { done(!full); });
}

void Machine::persist(const effect::Persist& order) {
  write([this, order](bool succeeded) {
    event::Persisted done{order.id, std::nullopt};
    if (succeeded) {
      save_conflicts();
      disk_.stored = event::StoredCib{order.text, order.stamp};
    } else {
      done.error = base::Error{base::Errc::kNoSpace, "the disk is full"};
    }
    // The controller can die between the write and the news of it.
    later(Microseconds(random_.between(10, 400)), [this, done] { step(done); });
  });
}

void Machine::keep_conflict(const effect::KeepConflict& order) {
  surroundings_.conflict_found(*this, order.text);
  unsaved_conflicts_.push_back(order.text);
  write([this](bool succeeded) {
    if (succeeded) save_conflicts();
  });
}

void Machine::save_conflicts() {
  if (unsaved_conflicts_.empty()) return;
  for (std::string& text : std::exchange(unsaved_conflicts_, {})) {
    disk_.conflicts.emplace(base::cat("conflict-", disk_.conflicts.size()), std::move(text));
  }
  list_conflicts(false);
}

void Machine::list_conflicts(bool at_start) {
  event::ConflictsListed listed{{}, at_start};
  for (const auto& [file, text] : disk_.conflicts) listed.files.push_back(file);
  if (!listed.files.empty()) later(Microseconds(0), [this, listed] { step(listed); });
}

void Machine::change_checkpoint(const effect::Checkpoint& order) {
  if (order.action != effect::Checkpoint::Action::kAppend) checkpoint_.clear();
  if (order.action != effect::Checkpoint::Action::kDiscard) checkpoint_.push_back(order.record);
}

}  // namespace systole::simulation
