#include "crmd/core/membership/node_removal.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/naming.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/cib/sections.h"
#include "lib/cib/transaction.h"

namespace systole::crmd {
namespace {

bool is_present(const Agreement& agreement, NodeNumber node, const Peer& peer) {
  return is_in_group(peer) || in_view(agreement, node);
}

/// Nobody knows whether it still runs services.
bool has_to_be_fenced(const Replica& replica, const Peer& peer) {
  return is_gone_without_goodbye(peer) && fencing_enabled(replica);
}

bool has_entry(const cib::Document& document, std::string_view section, NodeNumber node) {
  const xml::Element found = cib::find_section(document.root(), *cib::section_named(section));
  return found && found.first_child(section == "nodes" ? "node" : "node_state", node_id(node));
}

bool may_delete_nodes(const cib::Request& request) {
  constexpr std::array<std::string_view, 4> kElsewhere = {"resources", "constraints", "crm_config",
                                                          "acls"};
  const bool deletes = request.operation == cib::Operation::kDelete ||
                       request.operation == cib::Operation::kDeleteAlt ||
                       cib::is_transaction(request);
  return deletes &&
         std::find(kElsewhere.begin(), kElsewhere.end(), request.target) == kElsewhere.end();
}

}  // namespace

std::optional<std::string> on_remove_node(const MembershipContext& state,
                                          const message::RemoveNode& message) {
  const std::optional<NodeNumber> node = node_named(state.replica, message.name, message.id);
  if (!node || in_view(state.agreement, *node)) return std::nullopt;
  const auto peer = state.members.peers.find(*node);
  if (peer != state.members.peers.end() && has_to_be_fenced(state.replica, peer->second)) {
    state.log(base::LogLevel::kWarning, base::cat("node ", node_name(state.replica, *node),
                                                  " is not removed: it was lost and has to "
                                                  "be fenced, or confirmed to be down, first"));
    return std::nullopt;
  }
  std::string name = node_name(state.replica, *node);
  note_removed_node(state, *node);
  state.members.peers.erase(*node);
  forget_node_name(state, *node);
  return name;
}

base::Result<void> check_deletion(const Replica& replica, const Agreement& agreement,
                                  const Members& members, const cib::Request& request) {
  if (!may_delete_nodes(request)) return {};
  cib::Document trial = replica.document.clone();
  if (!trial.apply(request).changed) return {};
  const auto deletes = [&](std::string_view section, NodeNumber node) {
    return has_entry(replica.document, section, node) && !has_entry(trial, section, node);
  };
  for (const auto& [node, peer] : members.peers) {
    const bool lost = has_to_be_fenced(replica, peer);
    if (lost && (deletes("nodes", node) || deletes("status", node))) {
      return {base::Errc::kBusy,
              base::cat("node ", node_name(replica, node),
                        " was lost and has to be fenced, or confirmed to be down, first")};
    }
    if (is_present(agreement, node, peer) && deletes("nodes", node)) {
      return {base::Errc::kBusy, base::cat("node ", node_name(replica, node),
                                           " is in the cluster: stop its cluster software first")};
    }
  }
  return {};
}

void keep_nodes(const MembershipContext& state, const std::string& node, const Now& now) {
  const xml::Document nodes = xml::Document::create("nodes");
  for (const auto& [number, peer] : state.members.peers) {
    if (!is_present(state.agreement, number, peer) && !has_to_be_fenced(state.replica, peer))
      continue;
    if (has_entry(state.replica.document, "nodes", number)) continue;
    xml::Element entry = nodes.root().append("node");
    entry.set_attribute("id", node_id(number));
    entry.set_attribute("uname", node_name(state.replica, number));
  }
  if (nodes.root().first_child()) modify_configuration(state, "nodes", nodes, node, now);
}

}  // namespace systole::crmd
