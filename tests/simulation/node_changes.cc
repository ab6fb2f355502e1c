#include "tests/simulation/node_changes.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "lib/base/strings.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

/// A backup may have given the entry of a removed node another id. `crm_node` finds it by name.
std::optional<NodeNumber> stray_entry(const Installation& at, Machine& machine) {
  if (!machine.is_working()) return std::nullopt;
  const xml::Element cib = machine.controller().document().root();
  for (const xml::Element entry :
       cib.first_child("configuration").first_child("nodes").children()) {
    const auto is_named = [&](const auto& node) {
      return entry.attribute("uname") == node->name();
    };
    const auto number = base::parse_integer<std::uint32_t>(entry.id());
    if (number && std::ranges::none_of(at.machines, is_named)) return NodeNumber(*number);
  }
  return std::nullopt;
}

}  // namespace

void NodeChanges::begin() {
  if (step_ != Step::kNotBegun || at_.blueprint.node_change == Blueprint::NodeChange::kNone) return;
  if (at_.blueprint.node_change == Blueprint::NodeChange::kAdd) return add();
  // Some quorum modes give node1 a special role.
  node_ = at_.machines[1 + world_.extra().next() % (at_.machines.size() - 1)].get();
  step_ = Step::kStopping;
  stop();
}

void NodeChanges::end() {
  if (step_ != Step::kSwitchedOff) step_ = Step::kDone;
}

void NodeChanges::add() {
  step_ = Step::kDone;
  at_.site.surroundings.node_added();
  node_ = at_.machines.emplace_back(std::move(at_.outsider)).get();
  world_.trace(node_->name(), " is added to the node list");
  world_.count(Fault::kNodeAdded);
  reload();
  node_->boot_after(world_.extra().between(0s, world_.extra().chance(50) ? 3s : 30s));
}

/// Asks again and again, because the node may be reset before it has stopped.
void NodeChanges::stop() {
  if (step_ != Step::kStopping) return;
  if (!is_known_as_stopped()) {
    if (node_->has_controller()) node_->daemon().post(crmd::event::ShutdownRequested{});
    return world_.after(500ms, [this] { stop(); });
  }
  step_ = Step::kSwitchedOff;
  world_.trace(node_->name(), " is switched off for a change of the node list");
  node_->keep_off(true);
  node_->crash(0s);
  world_.after(world_.extra().between(2s, 5s), [this] { change_node_list(); });
}

/// What an administrator sees in crm_mon on the other nodes.
bool NodeChanges::is_known_as_stopped() {
  if (!node_->stopped_at() || !node_->services().is_idle() || !at_.network.is_whole()) return false;
  return std::ranges::all_of(at_.machines, [this](const auto& other) {
    if (other.get() == node_) return true;
    if (!other->is_working()) return false;
    const xml::Element state =
        state_of(other->controller().document().root(), node_->services().node_id());
    return state && state.attribute("expected") == "down" && state.attribute("crmd") == "offline";
  });
}

void NodeChanges::change_node_list() {
  step_ = Step::kDone;
  const NodeNumber old_number = node_->number();
  const bool removes = at_.blueprint.node_change == Blueprint::NodeChange::kRemove;
  if (removes) {
    world_.trace(node_->name(), " is removed from the node list");
    world_.count(Fault::kNodeRemoved);
    const auto place =
        std::ranges::find_if(at_.machines, [this](const auto& one) { return one.get() == node_; });
    at_.outsider = std::move(*place);
    at_.machines.erase(place);
  } else {
    node_->renumber(NodeNumber(at_.blueprint.nodes + 1));
    world_.trace(node_->name(), " gets the number ", node_->number().value());
    world_.count(Fault::kNodeRenumbered);
    node_->keep_off(false);
    node_->boot_after(world_.extra().between(100ms, 10s));
  }
  reload();
  // The cluster must also cope with an old entry that nobody removes.
  if (removes || world_.extra().chance(50)) {
    world_.after(world_.extra().between(50ms, 3s), [this, old_number] { forget(old_number); });
  }
}

void NodeChanges::reload() {
  at_.network.votequorum().set_nodes(static_cast<std::uint32_t>(at_.machines.size()));
  at_.list_hosts();
  at_.network.recalculate(1ms);
  for (const auto& machine : at_.machines) machine->nodes_changed();
}

/// Goes on for the rest of the run, because another partition may bring the entry back.
void NodeChanges::forget(NodeNumber number) {
  Machine& machine = *world_.extra().one_of(at_.machines);
  if (machine.is_working() && has_node(machine.controller().document().root(), number)) {
    administrator_.remove_node(machine, number);
  } else if (const std::optional<NodeNumber> stray = stray_entry(at_, machine)) {
    administrator_.remove_node(machine, *stray);
  }
  world_.after(2s, [this, number] { forget(number); });
}

}  // namespace systole::simulation
