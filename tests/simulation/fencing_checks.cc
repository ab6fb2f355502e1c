#include "tests/simulation/fencing_checks.h"

#include <algorithm>
#include <string>

#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

/// After this time, all members of a ring that works know of an event.
constexpr Microseconds kNewsTime = 1s;

}  // namespace

void FencingChecks::manager_stopped(Machine& machine) {
  witnesses_.erase(machine.name());
  // A lost ticket calls for the fencing of a node that has kept a service.
  if (!machine.services().is_idle() && at_.blueprint.ticket_loss == "fence") return;
  world_.after(kNewsTime, [this, &machine, stopped = world_.now()] {
    for (const auto& other : at_.machines) {
      const Process& process = other->daemon().process();
      if (at_.network.is_whole() && other->is_working() && !process.has_hung() &&
          process.began_at() < stopped - kNewsTime &&
          at_.network.stable_since(other->number()) < stopped - kNewsTime &&
          at_.network.is_member(machine.number(), other->number())) {
        witnesses_[machine.name()].insert(process.id());
      }
    }
  });
}

void FencingChecks::node_added() {
  added_at_ = world_.now();
  const bool complete = std::ranges::all_of(at_.machines, [this](const auto& machine) {
    return machine->is_working() &&
           machine->daemon().process().began_at() < added_at_ - kNewsTime &&
           at_.network.quorum(machine->number()).members.size() == at_.machines.size();
  });
  for (const auto& machine : at_.machines) {
    if (complete) addition_witnesses_.insert(machine->daemon().process().id());
  }
}

/// Its controller works in the DC's partition, and it can stop whatever it is told to stop.
bool FencingChecks::is_healthy(Machine& from, Machine& target) const {
  const Process& process = target.daemon().process();
  if (!target.is_working() || process.has_hung() || from.daemon().process().has_hung())
    return false;
  if (!at_.network.is_member(target.number(), from.number()) ||
      !at_.network.connected(target.number(), from.number())) {
    return false;
  }
  const Microseconds changed =
      std::max(process.began_at(), at_.network.stable_since(from.number()));
  if (world_.now() - changed < kNewsTime) return false;
  if (target.services().has_failed_stop() || target.services().is_reported_dead()) return false;
  return at_.blueprint.ticket_loss != "fence" || is_granted(from.controller().document().root());
}

/// A node that has been a member of Corosync for as long as the other controller has run, and whose
/// own manager has not started, is pending. In larger clusters a third node may know more.
bool FencingChecks::is_pending(const Machine& from, Machine& target) const {
  if (at_.blueprint.nodes != 2) return false;
  if (&from == &target || !target.powered() || target.first_start()) return false;
  return from.runs_first_controller() && at_.network.quorum(from.number()).members.size() == 2 &&
         at_.network.stable_since(from.number()) < from.first_start();
}

/// The DC has seen the stop, and has not taken its status from another partition since.
bool FencingChecks::has_stopped_cleanly(const Machine& from, const Machine& target) const {
  const std::optional<Microseconds> stopped = target.stopped_at();
  const auto witnesses = witnesses_.find(target.name());
  return stopped && witnesses != witnesses_.end() &&
         witnesses->second.contains(from.daemon().process().id()) &&
         at_.network.merged_at(from.number()) < *stopped;
}

void FencingChecks::check(Machine& from, const crmd::effect::Fence& order) {
  auto* const target = dynamic_cast<Machine*>(&at_.host(order.target));
  if (order.action == "on" || target == nullptr) return;
  if (!target->has_booted()) {
    // A DC that has not seen all other nodes cannot know that the new one never joined them.
    const bool knows = addition_witnesses_.contains(from.daemon().process().id()) &&
                       at_.network.merged_at(from.number()) < added_at_;
    if (world_.excuses(Exception::kUnseenAddition, !knows)) return;
    world_.violate(order.target, " is fenced although it was only added to the node list");
  } else if (is_healthy(from, *target)) {
    world_.violate(order.target, " is fenced although it is healthy");
  } else if (is_pending(from, *target)) {
    world_.violate(order.target, " is fenced although only its manager has not started");
  } else if (has_stopped_cleanly(from, *target)) {
    const bool all_saw_it = witnesses_.at(order.target).size() + 1 >= at_.machines.size();
    const bool has_newcomer = std::ranges::any_of(at_.machines, [&](const auto& other) {
      return other->daemon().process().began_at() > target->stopped_at();
    });
    if (world_.excuses(Exception::kUnsavedStop, !all_saw_it && has_newcomer)) return;
    world_.violate(order.target, " is fenced although it has stopped cleanly");
  }
}

}  // namespace systole::simulation
