#include "crmd/core/membership/member_states.h"

#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/presence.h"
#include "crmd/core/replication/recording.h"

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

bool shows_member(xml::Element entry) {
  return entry && entry.attribute("in_ccm") == "true" && entry.attribute("crmd") == "online" &&
         entry.attribute("join") == "member";
}

void record_change(const MembershipContext& state, NodeNumber node,
                   history::NodeChange::Kind kind) {
  record_membership(
      state, state.agreement,
      history::NodeChange{.kind = kind,
                          .node = node_name(state.replica, node),
                          .quorate = state.replica.quorate,
                          .resources = hosted_resources(state.replica, node_id(node), kind)});
}

/// What it means for the history that `node_state`, which was `current`, shows a new state.
std::optional<history::NodeChange::Kind> change_of(const Peer& peer, xml::Element current) {
  using Kind = history::NodeChange::Kind;
  const auto was = [&](std::string_view name, std::string_view value) {
    return current && current.attribute(name) == value;
  };
  if (peer.state == State::kMember && !shows_member(current)) return Kind::kJoined;
  if (peer.state == State::kLeft && was("crmd", "online")) return Kind::kLeft;
  if (peer.state == State::kLost && was("in_ccm", "true")) return Kind::kLost;
  if (peer.state == State::kOverdue && was("crmd", "online")) return Kind::kControllerLost;
  return std::nullopt;
}

/// A round without quorum clears "have-quorum" when it begins, so that attribute does not tell
/// whether a change of members has cost the quorum. The shell drops the loss if there was none.
void show_quorum(const MembershipContext& state, bool members_changed) {
  const std::string_view value = state.replica.quorate ? "1" : "0";
  const bool shown = state.replica.document.root().attribute("have-quorum") == value;
  if (shown && (state.replica.quorate || !members_changed)) return;
  set_root_attribute(state, "have-quorum", value);
  history::QuorumChange change{state.replica.quorate, {}};
  for (const auto& [node, peer] : state.members.peers) {
    if (in_view(state.agreement, node)) change.members.push_back(node_name(state.replica, node));
  }
  record_membership(state, state.agreement, std::move(change));
}

void show_coordinator(const MembershipContext& state) {
  const std::optional<NodeNumber> coordinator = coordinator_of(state.agreement, state.members);
  if (!coordinator || state.replica.document.root().attribute("dc-uuid") == node_id(*coordinator)) {
    return;
  }
  set_root_attribute(state, "dc-uuid", node_id(*coordinator));
  record_membership(state, state.agreement,
                    history::DcChange{node_name(state.replica, *coordinator)});
}

}  // namespace

void show_members(const MembershipContext& state, Cause cause) {
  const xml::Document status = xml::Document::create("status");
  bool changed = false;
  std::map<NodeNumber, history::NodeChange::Kind> changes;
  for (const auto& [node, peer] : state.members.peers) {
    const xml::Element current = node_state(state.replica, node_id(node));
    const Shown wanted = shown(peer, static_cast<bool>(current));
    xml::Element entry = append_node_state(state.replica, status.root(), node);
    bool differs = show(entry, current, "in_ccm", wanted.in_ccm);
    differs = show(entry, current, "crmd", wanted.crmd) || differs;
    // Scripts read the attributes by name, people by place: the origin is the fifth.
    entry.set_attribute("crm-debug-origin", "show_members");
    differs = show(entry, current, "join", wanted.join) || differs;
    differs = show(entry, current, "expected", wanted.expected) || differs;
    if (current && state.replica.names.contains(node)) {
      differs = differs || current.attribute("uname") != entry.attribute("uname");
    }
    if (!differs) {
      entry.remove();
      continue;
    }
    changed = true;
    if (const auto change = change_of(peer, current)) changes.emplace(node, *change);
  }
  if (changed) modify_status(state, status, cause);
  state.report(report::MembersShown{cause});
  for (const auto& [node, kind] : changes) record_change(state, node, kind);
  show_quorum(state, !changes.empty());
  show_coordinator(state);
}

void record_unseen_boot(const MembershipContext& state, NodeNumber node,
                        history::NodeChange::Kind kind) {
  if (shows_member(node_state(state.replica, node_id(node)))) record_change(state, node, kind);
}

}  // namespace systole::crmd
