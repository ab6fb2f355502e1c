#include "crmd/admin/services/node_work.h"

#include "crmd/admin/change/cluster_parts.h"
#include "lib/base/strings.h"
#include "lib/model/voter.h"

namespace systole::crmd::services {

bool only_votes(xml::Element configuration, const std::string& node) {
  const xml::Element entry = change::find_node(configuration, node);
  return entry &&
         base::parse_bool(
             change::value_of(entry, change::kInstance, model::kOnlyVotesAttribute).value_or(""))
             .value_or(false);
}

void Nodes::leave_out_voters(xml::Element configuration) {
  const xml::Element section = configuration.first_child("nodes");
  if (!section) return;
  for (const xml::Element node : section.children("node")) {
    const std::string name(node.attribute_or("uname", ""));
    if (only_votes(configuration, name)) voters_.insert(name);
  }
}

void Nodes::give_up(const std::string& node, std::string message) {
  if (!voters_.contains(node)) unreachable_.emplace(node, std::move(message));
}

base::Result<machines::RunningCluster*> Nodes::cluster() {
  if (cluster_) return &*cluster_;
  auto opened = machines::RunningCluster::open(call_, prompts_);
  if (!opened) return opened.error();
  return &cluster_.emplace(*std::move(opened));
}

void Nodes::ask(const Question& question) {
  if (!is_local_) return;
  const auto opened = cluster();
  if (!opened) return give_up("", opened.error().message);
  for (const corosync_conf::Node& node : (*opened)->settings().nodes) {
    if (voters_.contains(node.name) || unreachable_.contains(node.name)) continue;
    const auto machine = (*opened)->session(node.name);
    const auto answered = machine ? question(**machine) : machine.error();
    if (!answered) give_up(node.name, answered.error().message);
  }
}

int Origin::rank_of(const std::string& node, Nodes& nodes) const {
  // A package starts its unit on every node, so the user's own node decides a tie.
  const auto cluster = nodes.cluster();
  const corosync_conf::Node* entry = cluster ? (*cluster)->find(node) : nullptr;
  const bool is_own = entry != nullptr && machines::is_this_machine(*entry);
  return (defined.contains(node) ? 4 : 0) + (running.contains(node) ? 2 : 0) + (is_own ? 1 : 0);
}

void Takeover::ask(const Question& question) const {
  nodes.ask([&](machines::Machine& node) -> base::Result<void> {
    for (const Candidate& each : candidates) {
      if (!each.runs_on(node)) continue;
      if (auto answered = question(node, each); !answered) return answered;
    }
    return {};
  });
}

}  // namespace systole::crmd::services
