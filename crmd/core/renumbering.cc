#include "crmd/core/renumbering.h"

#include <optional>
#include <string>
#include <utility>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/node_reports.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

std::optional<NodeNumber> former_id(const ControllerState& state, const std::string& name) {
  for (const auto& [node, known] : state.replica.names) {
    if (in_view(state.agreement, node) || !base::equal_ignoring_case(known, name)) continue;
    // With another spelling it could be another machine, whose fencing must not be forgotten.
    const auto peer = state.members.peers.find(node);
    const bool lost = peer != state.members.peers.end() && is_gone_without_goodbye(peer->second);
    if (known == name || !lost) return node;
  }
  return std::nullopt;
}

void erase_record(ControllerState& state, NodeNumber node) {
  forget_operations(state.operation_context(), node);
  state.operations.running.erase(node_id(node));
  delete_path(state.replica_context(), node_state_path(node), Cause::kOutside);
  state.members.peers.erase(node);
  state.members.dead_since.erase(node);
  state.replica.names.erase(node);
}

void move_record(ControllerState& state, NodeNumber from, NodeNumber to) {
  const std::string name = state.replica.names.at(from);
  state.replica.names[to] = name;
  state.members.peers[to] = state.members.peers.at(from);
  if (auto running = state.operations.running.extract(node_id(from))) {
    state.operations.running[node_id(to)] = std::move(running.mapped());
  }
  if (const xml::Element old = node_state(state.replica, node_id(from))) {
    const xml::Document status = xml::Document::create("status");
    xml::Element entry = status.root().append_copy(old);
    entry.set_attribute("id", node_id(to));
    if (xml::Element history = entry.first_child("lrm")) history.set_attribute("id", node_id(to));
    // The ids of attributes contain that of the node, so they are written anew.
    if (xml::Element attributes = entry.first_child("transient_attributes")) attributes.remove();
    modify_status(state.replica_context(), status, Cause::kOutside);
  }
  erase_record(state, from);
  write_attributes_of(state.attribute_context(), name);
}

}  // namespace

void follow_renumbered_nodes(ControllerState& state) {
  for (const auto& [node, summary] : state.agreement.summaries) {
    const auto known = state.replica.names.find(node);
    const bool was_named = known != state.replica.names.end();
    if (was_named && known->second == summary.name) continue;
    const std::optional<NodeNumber> former = former_id(state, summary.name);
    if (!former) continue;
    state.step().log(base::LogLevel::kNotice,
                     base::cat("node ", summary.name, " has changed its id from ", former->value(),
                               " to ", node.value()));
    state.attributes.table.erase_node(state.replica.names.at(*former));
    erase_record(state, *former);
    const auto displaced = state.members.peers.find(node);
    if (was_named && displaced != state.members.peers.end()) move_record(state, node, *former);
  }
}

}  // namespace systole::crmd
