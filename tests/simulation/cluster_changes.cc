// What must hold for the configuration changes that a simulated cluster has acknowledged.
#include <algorithm>

#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/cib/storage_notices.h"
#include "tests/simulation/cluster.h"

namespace systole::simulation {
namespace {

/// Each change adds one element, so the ids tell the ancestry without the controller's help.
std::set<std::string> changes_in(xml::Element cib) {
  std::set<std::string> ids;
  const xml::Element configuration = cib.first_child("configuration");
  if (const xml::Element set =
          configuration.first_child("crm_config").first_child("cluster_property_set", "load")) {
    for (const xml::Element pair : set.children("nvpair")) ids.emplace(pair.id());
  }
  if (configuration.first_child("resources").first_child()) ids.emplace("resources");
  return ids;
}

std::set<std::string> changes_in(const std::string& text) {
  const base::Result<xml::Document> document = xml::Document::parse(text);
  CHECK(document.ok());
  return changes_in(document->root());
}

}  // namespace

void Cluster::replied(Machine& from, const crmd::effect::ReplyCib& reply) {
  const auto asked = asked_.find({from.process(), reply.token.value()});
  if (asked == asked_.end()) return;
  const std::string id = asked_.extract(asked).mapped();
  if (reply.answer.error) {
    trace(base::cat(from.name(), " does not promise ", id, ": ", reply.answer.error->message));
    return;
  }
  trace(base::cat(from.name(), " acknowledges ", id,
                  reply.answer.provisional ? " provisionally" : ""));
  acknowledged_.insert(id);
  ++verdict_.acknowledged;
  const std::string quoted = base::cat("\"", id, "\"");
  const auto disks = std::count_if(machines_.begin(), machines_.end(), [&](const auto& machine) {
    const auto& stored = machine->disk().stored;
    return stored && stored->text.find(quoted) != std::string::npos;
  });
  const bool on_majority = 2 * static_cast<std::size_t>(disks) > machines_.size();
  if (options_.quorum == QuorumMode::kMajority && !reply.answer.provisional && on_majority) {
    on_majority_.insert(id);
  }
}

/// Members of Corosync without a cluster manager can give a single controller quorum. If it then
/// runs the services, it is the side that worked last, and its configuration may win.
void Cluster::note_working_minority(const Machine& from) {
  const crmd::Controller& controller = from.controller();
  const std::vector<crmd::NodeView> nodes = controller.nodes();
  const auto controllers = std::count_if(
      nodes.begin(), nodes.end(), [](const crmd::NodeView& node) { return node.controller; });
  if (!controller.quorate() || 2 * static_cast<std::size_t>(controllers) > machines_.size()) return;
  const xml::Element cib = controller.document().root();
  for (const xml::Element state : cib.first_child("status").children("node_state")) {
    const bool pending = state.attribute("in_ccm") == "true" && state.attribute("join") == "down";
    if (pending) return;
  }
  const std::set<std::string> has = changes_in(cib);
  std::erase_if(on_majority_, [&](const std::string& id) { return !has.contains(id); });
}

void Cluster::conflict_found(Machine& from, const std::string& overridden) {
  ++verdict_.conflicts;
  trace(base::cat(from.name(), " keeps a conflict file"));
  if (options_.protocol == Protocol::kMixed) return;
  const std::set<std::string> loser = changes_in(overridden);
  const std::set<std::string> winner = changes_in(from.controller().document().root());
  if (std::includes(loser.begin(), loser.end(), winner.begin(), winner.end())) {
    violate(base::cat("the configuration of ", from.name(), " was replaced by its ancestor"));
  }
}

void Cluster::check_acknowledged(const crmd::Controller& controller) {
  const xml::Element cib = controller.document().root();
  std::set<std::string> kept = changes_in(cib);
  for (const std::string& id : on_majority_) {
    if (!kept.contains(id)) violate(base::cat(id, " was on a majority of disks and is overridden"));
  }
  for (const auto& machine : machines_) {
    const xml::Element state = cib.first_child("status").first_child(
        "node_state", std::to_string(machine->number().value()));
    if (!state) continue;
    const cib::StorageNotices notices = cib::read_storage_notices(state);
    if (!notices.disk_error.empty()) {
      violate(base::cat(machine->name(), " reports a disk error after healing"));
    }
    for (const std::string& file : notices.conflict_files) {
      kept.merge(changes_in(machine->disk().conflicts.at(file)));
    }
  }
  for (const std::string& id : acknowledged_) {
    if (!kept.contains(id)) violate(base::cat("acknowledged ", id, " is lost"));
  }
}

}  // namespace systole::simulation
