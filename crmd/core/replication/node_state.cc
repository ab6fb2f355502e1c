#include "crmd/core/replication/node_state.h"

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/change.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

using State = Peer::State;

/// What `node_state` says of a node; a null text leaves what is there.
struct Shown {
  const char* in_ccm = nullptr;
  const char* crmd = nullptr;
  const char* join = nullptr;
  const char* expected = nullptr;
};

Shown shown(const Peer& peer, bool known) {
  const char* in_ccm = peer.in_cluster ? "true" : "false";
  switch (peer.state) {
    case State::kMember:
      if (peer.leaving) return {in_ccm, "online", "member", "down"};
      return {in_ccm, "online", "member", "member"};
    case State::kReporting:
      // A controller that was restarted has not changed what its node does.
      return known ? Shown{} : Shown{in_ccm, "online", "pending", "member"};
    case State::kGrace:
      return {};
    case State::kIncompatible:
      // Pending but expected: its resources stay where they are, and it is fenced if it is lost.
      return {in_ccm, "online", "pending", "member"};
    case State::kOverdue:
    case State::kLost:
      // Somebody may have taken the entry away: who was not expected to be here is not fenced.
      if (!known) return {in_ccm, "offline", "member", "member"};
      return {in_ccm, "offline", nullptr, nullptr};
    case State::kLeft:
    case State::kFenced:
      // Readers take a member without a controller for one that is about to get it.
      return {"false", "offline", "down", "down"};
  }
  return {};
}

bool show(xml::Element target, xml::Element current, std::string_view name, const char* value) {
  if (value == nullptr) return false;
  if (current && current.attribute(name) == value) return false;
  target.set_attribute(name, value);
  return true;
}

/// Attributes that were set for a node before anybody knew its number stand under its name, as
/// those of a remote node do. They move: no node has two states.
void adopt_early_attributes(ControllerState& state, NodeNumber node, Cause cause) {
  const std::string name = node_name(state, node);
  if (name == node_id(node) || name.find('\'') != std::string::npos) return;
  const xml::Element early = node_state(state, name);
  if (!early || early.attribute("uname") != name || early.attribute("remote_node")) return;
  delete_path(state, node_state_path(name), cause);
  write_attributes_of(state, name);
}

}  // namespace

std::string node_id(NodeNumber node) {
  return std::to_string(node.value());
}

std::string node_state_path(std::string_view id) {
  return base::cat("/cib/status/node_state[@id='", id, "']");
}

std::string node_state_path(NodeNumber node) {
  return node_state_path(node_id(node));
}

xml::Element append_node_state(const ControllerState& state, xml::Element status, NodeNumber node) {
  xml::Element entry = status.append("node_state");
  entry.set_attribute("id", node_id(node));
  entry.set_attribute("uname", node_name(state, node));
  return entry;
}

xml::Element recorded_resources(const ControllerState& state, std::string_view id) {
  xml::Element at = node_state(state, id);
  if (at) at = at.first_child("lrm");
  return at ? at.first_child("lrm_resources") : xml::Element();
}

xml::Element recorded_resource(const ControllerState& state, std::string_view id,
                               std::string_view resource) {
  const xml::Element resources = recorded_resources(state, id);
  return resources ? resources.first_child("lrm_resource", resource) : xml::Element();
}

void show_members(ControllerState& state, Cause cause) {
  const xml::Document status = xml::Document::create("status");
  bool changed = false;
  for (const auto& [node, peer] : state.replica.peers) {
    const xml::Element current = node_state(state, node_id(node));
    const Shown wanted = shown(peer, static_cast<bool>(current));
    xml::Element entry = append_node_state(state, status.root(), node);
    bool differs = show(entry, current, "in_ccm", wanted.in_ccm);
    differs = show(entry, current, "crmd", wanted.crmd) || differs;
    // Scripts read the attributes by name, people by place: the origin is the fifth.
    entry.set_attribute("crm-debug-origin", "show_members");
    differs = show(entry, current, "join", wanted.join) || differs;
    differs = show(entry, current, "expected", wanted.expected) || differs;
    if (!differs) {
      entry.remove();
      continue;
    }
    changed = true;
  }
  if (changed) modify_status(state, status, cause);
  for (auto& [node, peer] : state.replica.peers) {
    adopt_early_attributes(state, node, cause);
    switch (peer.state) {
      case State::kLeft:
        // What a node that left set for this time does not hold for the next one.
        delete_path(state, node_state_path(node) + "/transient_attributes", Cause::kOutside);
        state.replica.attributes.erase_node(node_name(state, node));
        break;
      case State::kOverdue:
      case State::kLost:
      case State::kIncompatible:
        // It was asked to leave in good order and did not: who is gone with a shutdown asked for
        // counts as cleanly gone (policy/status/node_states.cc), and its services would be started
        // beside it. A node that comes back tells of the request itself.
        delete_attribute(state, node_name(state, node), "shutdown");
        break;
      default:
        break;
    }
  }
  set_root_attribute(state, "have-quorum", state.replica.quorate ? "1" : "0");
  if (const std::optional<NodeNumber> coordinator = coordinator_of(state)) {
    set_root_attribute(state, "dc-uuid", node_id(*coordinator));
  }
}

}  // namespace systole::crmd
