#include "crmd/core/attributes/node_lifecycle.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/model/scalars.h"
#include "lib/model/spared_nodes.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kShutdown = "shutdown";
constexpr std::string_view kMaintenance = "maintenance";

bool is_shutting_down(const AttributeTable& table, const std::string& node) {
  const auto& attributes = table.attributes();
  const auto shutdown = attributes.find(std::string(kShutdown));
  if (shutdown == attributes.end()) return false;
  const auto value = shutdown->second.nodes.find(node);
  return value != shutdown->second.nodes.end() && value->second.value;
}

/// Attributes that were set for a node before anybody knew its number stand under its name, as
/// those of a remote node do. They move: no node has two states.
void adopt_early_attributes(const AttributeContext& state, NodeNumber node, Cause cause) {
  const std::string name = node_name(state.replica, node);
  if (name == node_id(node) || name.find('\'') != std::string::npos) return;
  const xml::Element early = node_state(state.replica, name);
  if (!early || early.attribute("uname") != name || early.attribute("remote_node")) return;
  delete_path(state, node_state_path(name), cause);
  write_attributes_of(state, name);
}

/// What a node that left set for this time does not hold for the next one. Its maintenance mode
/// and its kept services last while it is away, because it would otherwise be fenced for those.
void end_attributes(const AttributeContext& state, NodeNumber node) {
  const std::string name = node_name(state.replica, node);
  const std::vector<message::AttributeValue> values = state.attributes.table.values_of(name);
  const bool in_maintenance = std::ranges::any_of(values, [](const auto& one) {
    return one.name == kMaintenance && !one.is_private && model::is_true(one.value);
  });
  const std::string kept_name(model::kKeptServicesAttribute);
  const std::optional<std::string> kept = state.agreement.level >= base::kLevelOfRelease07
                                              ? state.attributes.table.value(kept_name, name)
                                              : std::nullopt;
  const std::size_t lasting = (in_maintenance ? 1U : 0U) + (kept ? 1U : 0U);
  if (lasting > 0 && values.size() == lasting) return;
  clear_attributes(state, node, Cause::kOutside);
  if (in_maintenance) set_attribute(state, name, std::string(kMaintenance), "true");
  if (kept) set_attribute(state, name, kept_name, *kept);
}

}  // namespace

void adopt_own_values(const AttributeContext& state) {
  for (const NodeNumber node : in_order_of_age(state.agreement)) {
    const message::Summary& summary = state.agreement.summaries.at(node);
    const auto known = state.members.peers.find(node);
    // Those of the boot before end here, and not with the report: what is asked for until that
    // comes holds.
    if (known != state.members.peers.end() && has_booted(known->second, summary)) {
      clear_attributes(state, node, Cause::kOutside);
    }
    if (known != state.members.peers.end() && known->second.state == Peer::State::kLeft) {
      delete_attribute(state, node_name(state.replica, node), std::string(kMaintenance));
    }
    if (summary.valid)
      state.attributes.table.replace_node(node_name(state.replica, node), summary.attributes);
  }
}

void clear_attributes(const AttributeContext& state, NodeNumber node, Cause cause) {
  delete_path(state, node_state_path(node) + "/transient_attributes", cause);
  state.attributes.table.erase_node(node_name(state.replica, node));
}

void follow_members(const AttributeContext& state, Cause cause) {
  for (const auto& [node, peer] : state.members.peers) {
    adopt_early_attributes(state, node, cause);
    switch (peer.state) {
      case Peer::State::kLeft:
        end_attributes(state, node);
        break;
      case Peer::State::kOverdue:
      case Peer::State::kLost:
      case Peer::State::kIncompatible:
        // It was asked to leave in good order and did not: who is gone with a shutdown asked for
        // counts as cleanly gone (policy/status/node_states.cc), and its services would be started
        // beside it. A node that comes back tells of the request itself.
        delete_attribute(state, node_name(state.replica, node), "shutdown");
        break;
      default:
        break;
    }
  }
}

void on_shutdown_wish(const AttributeContext& state, NodeNumber sender,
                      const message::ShutdownWish& message) {
  const std::string node =
      message.remote.empty() ? node_name(state.replica, sender) : message.remote;
  set_attribute(state, node, std::string(kShutdown), std::to_string(wall_seconds(message.now)));
}

void shut_down_condemned(const AttributeContext& state, const message::Condemned& message) {
  if (is_shutting_down(state.attributes.table, message.target)) return;
  set_attribute(state, message.target, std::string(kShutdown),
                std::to_string(wall_seconds(message.now)));
}

void record_unfencing(const AttributeContext& state, const message::Fenced& message) {
  set_attribute(state, message.target, "#node-unfenced", std::to_string(wall_seconds(message.now)));
  if (message.device_digests.empty()) return;
  set_attribute(state, message.target, "#digests-all", message.device_digests);
  set_attribute(state, message.target, "#digests-secure", message.open_device_digests);
}

}  // namespace systole::crmd
