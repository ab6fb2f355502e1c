#include "tests/simulation/group_checks.h"

#include <algorithm>
#include <set>
#include <utility>

namespace systole::simulation {

void GroupChecks::check() {
  for (const Network::Group& group : at_.network.take_level_groups()) {
    Members members;
    for (const NodeNumber number : group.members) {
      const Machine& machine = at_.machine(number);
      if (!machine.daemon().process().hangs()) members.push_back(&machine);
    }
    check_coordinator(group.id, members);
    const bool synchronized =
        std::all_of(members.begin(), members.end(),
                    [](const Machine* member) { return member->controller().synchronized(); });
    if (members.size() < 2 || !synchronized) continue;
    // Comparing whole replicas is slow, and a difference stays until the members change.
    const bool is_new = std::exchange(compared_[members.front()->number()], group.id) != group.id;
    check_replicas(members, is_new || world_.chance(2));
    check_shown(*members.front());
  }
}

/// Whoever coordinates a group with quorum and most of the controllers goes on in the next one that
/// it is in.
void GroupChecks::check_coordinator(std::uint64_t group, const Members& members) {
  // In the other modes a minority can take a generation, too, which this check cannot follow.
  if (at_.blueprint.quorum != QuorumMode::kMajority) return;
  if (reign_ && group < reign_->group) return;
  // A majority can end before it is checked. Its generation then ends the reign in any later group.
  for (const Machine* member : members) {
    const ControllerDaemon& own = member->daemon();
    const std::optional<NodeNumber> coordinator = member->controller().coordinator();
    if (!reign_ || own.process().id() != reign_->process || !member->controller().synchronized() ||
        !coordinator)
      continue;
    if (at_.machine(*coordinator).daemon().generation_brought() > own.generation_brought()) {
      reign_->process = at_.machine(*coordinator).daemon().process().id();
    }
  }
  // Fewer cannot make their word last.
  if (members.size() * 2 <= at_.machines.size()) return;
  for (const Machine* member : members) {
    const crmd::Controller& controller = member->controller();
    const std::optional<NodeNumber> coordinator = controller.coordinator();
    if (!controller.synchronized() || !controller.quorate() || !coordinator) continue;
    const ControllerDaemon& now = at_.machine(*coordinator).daemon();
    for (const Machine* other : members) {
      const bool reigned = reign_ && other->daemon().process().id() == reign_->process;
      // One that has seen more of what they had in common knows changes that the other does not.
      if (reigned && now.process().alive() && now.process().id() != reign_->process &&
          now.generation_brought() <= other->daemon().generation_brought()) {
        world_.violate(member->name(), " believes in coordinator node", coordinator->value(),
                       ", and ", other->name(), " lives, which was it before");
      }
    }
    // Until a generation is theirs nothing that these have done lasts.
    if (!reign_ || controller.generation() > reign_->generation) {
      reign_ = Reign{group, now.process().id(), controller.generation()};
    }
    return;
  }
}

void GroupChecks::check_replicas(const Members& members, bool bytes) {
  const crmd::Controller& first = members.front()->controller();
  const std::string expected = bytes ? first.document().xml().compact() : std::string();
  for (const Machine* member : members) {
    if (member == members.front()) continue;
    const crmd::Controller& other = member->controller();
    if (other.coordinator() != first.coordinator()) {
      world_.violate(member->name(), " believes in another coordinator than ",
                     members.front()->name());
    } else if (other.document().version() != first.document().version() ||
               (bytes && other.document().xml().compact() != expected)) {
      world_.violate("the replicas of ", member->name(), " and ", members.front()->name(),
                     " differ");
    }
  }
}

/// What clients read of the group is what its members know.
void GroupChecks::check_shown(const Machine& member) {
  const crmd::Controller& controller = member.controller();
  const xml::Element root = controller.document().root();
  const auto coordinator = controller.coordinator();
  if (!coordinator) {
    world_.violate("a group has no coordinator");
  } else if (root.attribute_or("dc-uuid", "") != std::to_string(coordinator->value())) {
    world_.violate("the CIB names coordinator ", root.attribute_or("dc-uuid", "nobody"),
                   ", which is ", coordinator->value());
  }
  if ((root.attribute_or("have-quorum", "") == "1") != controller.quorate()) {
    world_.violate("the CIB is wrong about the quorum");
  }
}

/// Each node of the node list has one entry, with its number, and there is none for another node.
void GroupChecks::check_node_entries(xml::Element cib) {
  std::set<std::string> expected;
  for (const auto& machine : at_.machines) {
    expected.insert(base::cat(machine->number().value(), " ", machine->name()));
  }
  for (const xml::Element node : cib.first_child("configuration").first_child("nodes").children()) {
    const std::string entry = base::cat(node.id(), " ", node.attribute_or("uname", ""));
    if (node.attribute("type") != "remote" && expected.erase(entry) == 0) {
      world_.violate("the CIB has the stray node entry ", entry, " after healing");
    }
  }
  for (const std::string& entry : expected) world_.violate("the CIB lacks the node entry ", entry);
}

void GroupChecks::check_healed() {
  const xml::Element status =
      at_.machines.front()->controller().document().root().first_child("status");
  Members members;
  for (const auto& machine : at_.machines) {
    members.push_back(machine.get());
    const xml::Element state =
        status.first_child("node_state", std::to_string(machine->number().value()));
    if (!machine->controller().quorate() || !state || state.attribute("crmd") != "online" ||
        state.attribute("join") != "member" || state.attribute("expected") != "member") {
      world_.violate(machine->name(), " is not shown as a member after healing");
    }
  }
  check_replicas(members, true);
  check_node_entries(status.parent());
  for (const auto& machine : at_.remotes) {
    // The machine of a guest may be disabled.
    if (!machine->powered()) continue;
    const xml::Element state = status.first_child("node_state", machine->name());
    if (!state || state.attribute("in_ccm") != "true") {
      world_.violate(machine->name(), " is not connected after healing");
    }
  }
}

}  // namespace systole::simulation
