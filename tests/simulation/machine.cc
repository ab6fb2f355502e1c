#include "tests/simulation/machine.h"

#include <array>
#include <utility>

#include "lib/base/check.h"
#include "tests/simulation/recorders.h"

namespace systole::simulation {
namespace {

std::string_view name_of(Daemon daemon) {
  constexpr std::array<std::string_view, 3> kNames = {"controller", "executor", "fencer"};
  return kNames.at(static_cast<std::size_t>(daemon));
}

}  // namespace

Machine::Machine(const Site& site, NodeNumber number)
    : Host(site.world, site.audit, base::cat("node", number.value())),
      site_(site),
      number_(number),
      controller_(*this),
      fencer_(*this) {
  services().set_number(number);
  services().on_score([this](const std::string& primitive, std::optional<int> score) {
    controller_.set_score(primitive, score);
  });
}

void Machine::renumber(NodeNumber number) {
  CHECK(!powered());
  number_ = number;
  services().set_number(number);
}

void Machine::nodes_changed() {
  controller_.nodes_changed();
  fencer_.nodes_changed();
}

Process& Machine::process_of(Daemon daemon) {
  if (daemon == Daemon::kController) return controller_.process();
  return daemon == Daemon::kExecutor ? executor().process() : fencer_.process();
}

bool Machine::is_working() {
  return has_controller() && controller().synchronized() && !controller_.process().hangs() &&
         executor().process().alive() && fencer_.serves() && !fencer_.process().hangs();
}

void Machine::supervise(Microseconds delay, Task what) {
  world().after(delay, [this, supervisor = supervisor_, what = std::move(what)] {
    if (supervisor == supervisor_) what();
  });
}

void Machine::equip(Equipment& equipment) {
  equipment_ = &equipment;
  executor().equip(equipment);
}

void Machine::kill_corosync() {
  ++supervisor_;
  controller_.end(cluster::LeaveReason::kProcessDown);
  fencer_.end(cluster::LeaveReason::kProcessDown);
  executor().end();
  site_.network.stop_node(number_);
}

void Machine::restart_corosync() {
  site_.network.start_node(number_);
  start_manager();
}

void Machine::on_boot() {
  stopped_at_.reset();
  site_.network.start_node(number_);
  if (equipment_ != nullptr) equipment_->on_boot();
  // Sometimes only Corosync is enabled, and somebody starts the cluster manager by hand.
  const bool by_hand = services().boots() > 1 && world().chance(15);
  supervise(by_hand ? world().between(1s, 45s) : 0us, [this] { start_manager(); });
}

void Machine::on_power_loss() {
  ++supervisor_;
  ++quorum_changes_;
  const Microseconds without_quorum =
      std::exchange(quorate_, false) ? 0us : world().now() - quorum_changed_at_;
  controller_.end(cluster::LeaveReason::kProcessDown);
  fencer_.end(cluster::LeaveReason::kProcessDown);
  if (equipment_ != nullptr) equipment_->on_power_loss();
  controller_.disk().lose_power();
  controller_.forget_claims();
  site_.recorders.power_lost(name());
  site_.network.stop_node(number_);
  first_start_.reset();
  if (watchdog() == 0s) return;
  // Had it only lost the network, its watchdog would have reset it by then.
  world().after(watchdog() - without_quorum, [this, boots = services().boots()] {
    if (boots == services().boots()) services().note_fenced();
  });
}

void Machine::start_manager() {
  world().trace(name(), " starts the cluster manager");
  stopped_at_.reset();
  services().note_manager_started();
  controller_.discard_checkpoint();
  for (const Daemon daemon : {Daemon::kExecutor, Daemon::kFencer, Daemon::kController})
    start(daemon);
  if (first_start_) return;
  first_start_ = world().now();
  first_controller_ = controller_.process().id();
}

void Machine::start(Daemon daemon) {
  if (daemon == Daemon::kController) {
    controller_.start();
  } else if (daemon == Daemon::kFencer) {
    fencer_.start();
  } else {
    executor().start();
    controller_.connect_executor();
  }
}

void Machine::kill(Daemon daemon) {
  if (!process_of(daemon).alive()) return;
  world().trace(name(), ": the ", name_of(daemon), " dies");
  if (daemon == Daemon::kController) {
    controller_.end(cluster::LeaveReason::kProcessDown);
  } else if (daemon == Daemon::kFencer) {
    fencer_.end(cluster::LeaveReason::kProcessDown);
  } else {
    executor().kill();
    controller_.executor_lost();
  }
  supervise(world().between(50ms, 600ms), [this, daemon] {
    world().trace(name(), ": the ", name_of(daemon), " is restarted");
    start(daemon);
  });
}

void Machine::controller_exits(const crmd::effect::Exit& exit) {
  world().trace(name(), " exits: ", exit.reason);
  if (exit.after == crmd::effect::After::kRestart) return kill(Daemon::kController);
  ++supervisor_;
  if (exit.after == crmd::effect::After::kReset) {
    controller_.end(cluster::LeaveReason::kProcessDown);
    return reset_soon();
  }
  if (exit.after == crmd::effect::After::kEnd && controller().synchronized()) {
    stopped_at_ = world().now();
    site_.surroundings.manager_stopped(*this);
  }
  controller_.end(cluster::LeaveReason::kLeft);
  fencer_.end(cluster::LeaveReason::kLeft);
  executor().end();
  if (equipment_ != nullptr) return equipment_->on_manager_stopped();
  supervise(world().between(2s, 20s), [this] { start_manager(); });
}

void Machine::reset_soon() {
  if (equipment_ != nullptr) equipment_->on_reset_demanded();
  world().after(world().between(100us, 5ms), [this, boots = services().boots()] {
    if (boots == services().boots()) crash(world().between(2s, 15s));
  });
}

/// sbd resets a node that has had quorum and lost it. It needs up to four seconds to notice.
void Machine::quorum_changed() {
  const bool quorate = site_.network.quorum(number_).quorate;
  if (std::exchange(quorate_, quorate) == quorate) return;
  ++quorum_changes_;
  quorum_changed_at_ = world().now();
  if (quorate || watchdog() == 0s) return;
  world().after(watchdog() + world().between(0s, 4s), [this, changes = quorum_changes_] {
    if (changes != quorum_changes_) return;
    world().trace("the watchdog of ", name(), " strikes");
    world().count(Fault::kWatchdogReset);
    crash(world().between(2s, 15s));
  });
}

}  // namespace systole::simulation
