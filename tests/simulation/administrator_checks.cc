// What must hold for the configuration changes that a simulated cluster has acknowledged.
#include <algorithm>

#include "lib/base/check.h"
#include "lib/cib/storage_notices.h"
#include "tests/simulation/administrator.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

/// Each change adds one element, so the ids tell the ancestry without the controller's help.
std::set<std::string> changes_in(xml::Element cib) {
  std::set<std::string> ids;
  const xml::Element properties = cib.first_child("configuration").first_child("crm_config");
  if (const xml::Element set = properties.first_child("cluster_property_set", "load")) {
    for (const xml::Element pair : set.children("nvpair")) ids.emplace(pair.id());
  }
  return ids;
}

std::set<std::string> changes_in(std::string_view text) {
  const base::Result<xml::Document> document = xml::Document::parse(text);
  CHECK(document.ok());
  return changes_in(document->root());
}

}  // namespace

void Administrator::replied(Machine& from, const crmd::effect::ReplyCib& reply) {
  const auto asked = asked_.extract(reply.token.value());
  if (asked.empty()) return;
  const std::string& id = asked.mapped();
  if (reply.answer.error) {
    world_.trace(from.name(), " does not promise ", id, ": ", reply.answer.error->message);
    return;
  }
  world_.trace(from.name(), " acknowledges ", id, reply.answer.provisional ? " provisionally" : "");
  acknowledged_.insert(id);
  const std::string quoted = base::cat("\"", id, "\"");
  const auto disks =
      std::count_if(at_.machines.begin(), at_.machines.end(), [&](const auto& machine) {
        return machine->daemon().disk().configuration().find(quoted) != std::string::npos;
      });
  const bool on_majority = 2 * static_cast<std::size_t>(disks) > at_.machines.size();
  if (at_.blueprint.quorum == QuorumMode::kMajority && !reply.answer.provisional && on_majority) {
    on_majority_.insert(id);
  }
}

/// Tickets are part of the status. They survive the death of all controllers only if these all
/// return to one group.
void Administrator::check_ticket(const Machine& from) {
  if (!ticket_settled_ || is_granted(from.controller().document().root())) return;
  const bool disturbed = std::ranges::any_of(at_.machines, [&](const auto& machine) {
    const Process& process = machine->daemon().process();
    return machine->services().was_down() || !machine->is_working() || process.lives() > 2 ||
           process.has_ever_hung() ||
           at_.network.stable_since(machine->number()) > *ticket_settled_;
  });
  if (!world_.excuses(Exception::kTicketLost, disturbed)) {
    world_.violate(from.name(), " plans without the ticket, which nobody has revoked");
  }
}

/// Members of Corosync without a cluster manager can give a single controller quorum. If it then
/// runs the services, it is the side that worked last, and its configuration may win.
void Administrator::note_plan(const Machine& from) {
  check_ticket(from);
  const crmd::Controller& controller = from.controller();
  const std::vector<crmd::NodeView> nodes = controller.nodes();
  const auto controllers = std::count_if(
      nodes.begin(), nodes.end(), [](const crmd::NodeView& node) { return node.controller; });
  if (!controller.quorate() || 2 * static_cast<std::size_t>(controllers) > at_.machines.size())
    return;
  const xml::Element cib = controller.document().root();
  for (const xml::Element state : cib.first_child("status").children("node_state")) {
    const bool pending = state.attribute("in_ccm") == "true" && state.attribute("join") == "down";
    if (pending) return;
  }
  minority_has_worked_ = true;
  const std::set<std::string> has = changes_in(cib);
  std::erase_if(on_majority_, [&](const std::string& id) {
    if (has.contains(id)) return false;
    overruled_.insert(id);
    return true;
  });
}

void Administrator::check_conflict(const Machine& from, const std::string& overridden) {
  world_.trace(from.name(), " keeps a conflict file");
  const base::Result<xml::Document> old = xml::Document::parse(overridden);
  CHECK(old.ok());
  const xml::Element cib = from.controller().document().root();
  const std::set<std::string> loser = changes_in(old->root());
  const std::set<std::string> winner = changes_in(cib);
  // The removal of a node is a change of its own.
  if (removed_ != NodeNumber() && !has_node(cib, removed_)) return;
  if (std::includes(loser.begin(), loser.end(), winner.begin(), winner.end())) {
    world_.violate("the configuration of ", from.name(), " was replaced by its ancestor");
  }
}

void Administrator::check_acknowledged() {
  const xml::Element cib = at_.machines.front()->controller().document().root();
  std::set<std::string> kept = changes_in(cib);
  // Only the clocks can tell whether a minority has worked before or after a majority.
  const bool may_seem_later = minority_has_worked_ && world_.counts()[Fault::kClockJump] > 0;
  for (const std::string& id : on_majority_) {
    if (!kept.contains(id) && !world_.excuses(Exception::kMinorityWorked, may_seem_later)) {
      world_.violate(id, " was on a majority of disks and is overridden");
    }
  }
  for (const std::string& id : overruled_)
    world_.excuses(Exception::kMinorityWorked, !kept.contains(id));
  // The files of a removed node have left the cluster with it. If all other disks had failed, its
  // cib.xml is the only one that has a change.
  if (at_.outsider) {
    const Disk& disk = at_.outsider->daemon().disk();
    if (xml::Document::parse(disk.configuration())) kept.merge(changes_in(disk.configuration()));
    for (const std::string& file : disk.conflict_paths()) {
      if (xml::Document::parse(disk.conflict(file))) kept.merge(changes_in(disk.conflict(file)));
    }
  }
  for (const auto& machine : at_.machines) {
    const xml::Element state = cib.first_child("status").first_child(
        "node_state", std::to_string(machine->number().value()));
    if (!state) continue;
    const cib::StorageNotices notices = cib::read_storage_notices(state);
    if (!notices.disk_error.empty()) {
      world_.violate(machine->name(), " reports a disk error after healing");
    }
    for (const std::string& file : notices.conflict_files) {
      const std::string_view text = machine->daemon().disk().conflict(file);
      if (xml::Document::parse(text)) kept.merge(changes_in(text));
    }
  }
  for (const std::string& id : acknowledged_) {
    if (!kept.contains(id)) world_.violate("acknowledged ", id, " is lost");
  }
}

}  // namespace systole::simulation
