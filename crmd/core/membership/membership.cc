#include "crmd/core/membership/membership.h"

#include <algorithm>
#include <limits>
#include <tuple>

#include "crmd/core/membership/member_states.h"
#include "crmd/core/membership/pending_nodes.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

using State = Peer::State;

/// The grace of a dead controller runs from its death, however often the members change meanwhile.
void watch_grace(const MembershipContext& state, NodeNumber node) {
  const Milliseconds since =
      state.members.dead_since.try_emplace(node, state.now.steady).first->second;
  state.out.push_back(effect::ArmTimer{
      {TimerId::Kind::kGrace, node.value()},
      std::max(since + kControllerGrace - state.now.steady, Milliseconds::zero())});
}

/// Whether the group's history of the node is complete: it cannot have acted in another partition.
bool is_in_sight(const Peer& peer) {
  return peer.state != State::kLost && peer.state != State::kLeft && peer.state != State::kFenced;
}

void depart(const MembershipContext& state, Peer& peer, const event::Departure& departure) {
  // After a partition has healed, CPG can report the end of a controller that ran in the other
  // partition. That says nothing of what it did there.
  if (peer.state == State::kLost) return;
  switch (departure.reason) {
    case event::LeaveReason::kNodeDown:
      peer.in_cluster = false;
      if (peer.leaving || peer.state == State::kLeft) {
        peer.state = State::kLeft;
      } else if (peer.state != State::kFenced) {
        peer.state = State::kLost;
      }
      break;
    case event::LeaveReason::kLeft:
    case event::LeaveReason::kProcessDown:
      if (peer.leaving) {
        peer.state = State::kLeft;
      } else if (is_in_sight(peer)) {
        peer.state = State::kGrace;
      }
      break;
  }
  if (peer.state == State::kLeft) peer.condemned = false;
  if (peer.state == State::kGrace) {
    watch_grace(state, departure.node);
  } else {
    state.report(report::NodeGone{departure.node});
  }
}

void note_boots(const MembershipContext& state) {
  for (const auto& [node, peer] : state.members.peers) {
    if (!is_in_group(peer) || peer.incarnation.empty()) continue;
    Members::SeenBoot& seen = state.members.boots[node];
    if (seen.incarnation != peer.incarnation) seen = {peer.incarnation, state.now.steady};
  }
}

/// Whether a member that takes over another's replica was in the cluster all the time, so that its
/// place among the members is that in which it joined.
bool keeps_place(const Agreement& agreement, const message::Summary& summary) {
  const message::Summary& best = agreement.summaries.at(agreement.authority);
  return summary.valid && summary.continued && summary.stamp.generation == best.stamp.generation;
}

/// Whether the replica that counts is of members that booted and were alone, while others have been
/// in the cluster all the time: those are senior to them.
bool is_of_strangers(const Agreement& agreement) {
  if (agreement.summaries.at(agreement.authority).continued) return false;
  return std::any_of(agreement.summaries.begin(), agreement.summaries.end(),
                     [&](const auto& entry) { return keeps_place(agreement, entry.second); });
}

/// Whether a controller has asked to shut down and has died before its report. Its entry reads like
/// that of a node that has stopped cleanly, until the end of its grace deletes the request.
bool seems_shut_down(const Replica& replica, const Agreement& agreement, const Members& members) {
  return std::ranges::any_of(members.peers, [&](const auto& each) {
    const auto& [node, peer] = each;
    if (peer.state != State::kGrace || agreement.incompatible.contains(node)) return false;
    const xml::Element entry = node_state(replica, node_id(node));
    return entry && entry.attribute("crmd") != "online" &&
           xml::find(entry, "nvpair", base::cat("status-", node_id(node), "-shutdown"));
  });
}

}  // namespace

bool is_in_group(const Peer& peer) {
  return peer.state == State::kMember || peer.state == State::kReporting;
}

bool is_gone_without_goodbye(const Peer& peer) {
  return peer.state == State::kGrace || peer.state == State::kOverdue ||
         peer.state == State::kLost || peer.state == State::kIncompatible;
}

void note_departures(const MembershipContext& state, const event::ViewChanged& event) {
  if (!state.replica.live) return;
  for (const event::Departure& departure : event.left) {
    const auto peer = state.members.peers.find(departure.node);
    if (peer == state.members.peers.end()) continue;
    // The end of a controller that had hung is no news; its time runs already.
    const bool was_silent = state.agreement.silent.contains(departure.node);
    if (was_silent && departure.reason != event::LeaveReason::kNodeDown) continue;
    const bool was_in_sight = is_in_sight(peer->second);
    depart(state, peer->second, departure);
    CHECK(was_in_sight || !is_in_sight(peer->second));
  }
}

void settle_members(const MembershipContext& state) {
  Members& members = state.members;
  members.pending_told = false;
  const bool strangers = is_of_strangers(state.agreement);
  for (const NodeNumber node : in_order_of_age(state.agreement)) {
    const message::Summary& summary = state.agreement.summaries.at(node);
    const auto known = members.peers.find(node);
    const bool outdated = state.agreement.outdated.contains(node);
    const bool stays =
        known != members.peers.end() && is_in_group(known->second) && summary.valid && !outdated;
    if (stays) {
      if (strangers) known->second.seniority = members.next_seniority++;
      continue;
    }
    Peer& peer = members.peers[node];
    state.report(report::NodeArrived{node});
    // Its controller lost what it knew, and what it did while it was not in the group nobody saw.
    // One that died before it could report leaves the doubt.
    const bool was_away = known != members.peers.end() && peer.state != State::kGrace &&
                          peer.state != State::kOverdue;
    // A member with a replica replaces its history by its report, but may die before that.
    const bool unconfirmed = !summary.valid || outdated;
    peer.doubtful = unconfirmed && (was_away || peer.doubtful);
    peer.state = outdated ? State::kReporting : State::kMember;
    peer.in_cluster = true;
    peer.leaving = false;
    peer.seniority =
        keeps_place(state.agreement, summary) ? summary.own_seniority : members.next_seniority;
    members.next_seniority = std::max(members.next_seniority, peer.seniority + 1);
    if (!outdated) peer.incarnation = summary.incarnation;
    state.members.dead_since.erase(node);
    state.out.push_back(effect::CancelTimer{{TimerId::Kind::kGrace, node.value()}});
  }
  // A node that was in the group before and was not seen leaving left with the losing partition's
  // view of it.
  for (auto& [node, peer] : members.peers) {
    if (is_in_group(peer) && state.agreement.silent.contains(node)) {
      depart(state, peer, {node, event::LeaveReason::kProcessDown});
    } else if (is_in_group(peer) && !in_view(state.agreement, node)) {
      peer.state = State::kLost;
      peer.in_cluster = false;
      state.report(report::NodeGone{node});
    }
    if (peer.state == State::kGrace) watch_grace(state, node);
  }
  note_boots(state);
  show_members(state);
}

void on_grace_over(const MembershipContext& state, NodeNumber node) {
  const auto peer = state.members.peers.find(node);
  if (peer == state.members.peers.end() || peer->second.state != State::kGrace) return;
  if (!state.agreement.synchronized() ||
      coordinator_of(state.agreement, state.members) != state.self())
    return;
  if (state.agreement.incompatible.contains(node)) return;
  state.multicast(message::GivenUp{state.agreement.round, node, true});
}

void mark_incompatible(const MembershipContext& state, NodeNumber node) {
  state.members.peers.at(node).state = State::kIncompatible;
  state.report(report::NodeGone{node});
  show_members(state);
}

void check_absent_nodes(const MembershipContext& state) {
  if (!state.agreement.synchronized() ||
      coordinator_of(state.agreement, state.members) != state.self() || !state.quorum.known)
    return;
  for (const auto& [node, peer] : state.members.peers) {
    if (!is_in_group(peer) && peer.in_cluster && !state.quorum.members.contains(node)) {
      state.multicast(message::GivenUp{state.agreement.round, node, false});
    }
  }
}

void on_given_up(const MembershipContext& state, NodeNumber sender,
                 const message::GivenUp& message) {
  if (message.round != state.agreement.round ||
      coordinator_of(state.agreement, state.members) != sender)
    return;
  const auto found = state.members.peers.find(message.node);
  if (found == state.members.peers.end() || is_in_group(found->second)) return;
  Peer& peer = found->second;
  peer.in_cluster = message.in_cluster;
  // The entry of this node may need a correction too.
  state.members.pending_told = false;
  if (peer.state == State::kGrace || peer.state == State::kOverdue ||
      (peer.state == State::kIncompatible && !message.in_cluster)) {
    peer.state = message.in_cluster ? State::kOverdue : State::kLost;
    state.log(base::LogLevel::kWarning,
              base::cat("node ", node_name(state.replica, message.node),
                        message.in_cluster ? " has no controller any more" : " is lost"));
    state.report(report::NodeGone{message.node});
  }
  show_members(state);
}

void on_leave_order(const MembershipContext& state, NodeNumber sender,
                    const message::Leave& message) {
  if (message.round != state.agreement.round ||
      coordinator_of(state.agreement, state.members) != sender)
    return;
  const auto peer = state.members.peers.find(message.target);
  if (peer == state.members.peers.end()) return;
  peer->second.leaving = true;
  show_members(state, Cause::kExpected);
  if (message.target == state.self()) {
    state.exiting = true;
    const effect::After after = peer->second.condemned || state.shutdown.stays_down
                                    ? effect::After::kStayDown
                                    : effect::After::kEnd;
    state.out.push_back(effect::Exit{after, "shut down, its resources are stopped"});
  }
}

std::optional<NodeNumber> coordinator_of(const Agreement& agreement, const Members& members) {
  const Peer* best = nullptr;
  std::optional<NodeNumber> node;
  for (const auto& [number, peer] : members.peers) {
    if (!is_in_group(peer) || !in_view(agreement, number)) continue;
    if (best == nullptr || peer.seniority < best->seniority) {
      best = &peer;
      node = number;
    }
  }
  return node;
}

bool has_reporters(const Members& members) {
  return std::any_of(members.peers.begin(), members.peers.end(),
                     [](const auto& entry) { return entry.second.state == State::kReporting; });
}

bool is_membership_recorded(const Replica& replica, const Agreement& agreement,
                            const LocalQuorum& quorum, const Members& members) {
  return !has_reporters(members) && !seems_shut_down(replica, agreement, members) &&
         are_pending_nodes_shown(replica, agreement, quorum, members);
}

std::uint64_t seniority_of_coordinator(const Agreement& agreement, const Members& members) {
  std::uint64_t best = std::numeric_limits<std::uint64_t>::max();
  for (const auto& [node, peer] : members.peers) {
    const bool member = peer.state == Peer::State::kMember || peer.state == Peer::State::kReporting;
    if (member && in_view(agreement, node)) best = std::min(best, peer.seniority);
  }
  return best;
}

void tell_quorum(const MembershipContext& state, std::uint32_t disks_in_use) {
  if (!state.agreement.synchronized() || state.exiting ||
      coordinator_of(state.agreement, state.members) != state.self())
    return;
  const std::optional<bool> quorate = settled_quorum(state.agreement, state.quorum);
  if (!quorate) return;
  const std::uint32_t disks = disks_to_ask_for(state.replica, state.quorum);
  const bool known = *quorate == state.replica.quorate && disks == disks_in_use;
  if (!known) state.multicast(message::Quorum{*quorate, disks});
}

std::set<NodeNumber> reporting_members(const Agreement& agreement, const Members& members) {
  std::set<NodeNumber> nodes;
  for (const auto& [node, peer] : members.peers) {
    if (peer.state == State::kReporting && in_view(agreement, node)) nodes.insert(node);
  }
  return nodes;
}

bool is_full_member(const Members& members, NodeNumber node) {
  const auto peer = members.peers.find(node);
  return peer != members.peers.end() && peer->second.state == State::kMember;
}

bool has_booted(const Peer& peer, const message::Summary& summary) {
  return !peer.incarnation.empty() && peer.incarnation != summary.incarnation;
}

std::vector<NodeNumber> in_order_of_age(const Agreement& agreement) {
  const auto age = [&](NodeNumber node) {
    const message::Summary& summary = agreement.summaries.at(node);
    return std::make_tuple(!summary.valid, !summary.continued, summary.seniority,
                           summary.own_seniority, -summary.present, node);
  };
  std::vector<NodeNumber> nodes = agreement.view;
  std::sort(nodes.begin(), nodes.end(),
            [&](NodeNumber a, NodeNumber b) { return age(a) < age(b); });
  return nodes;
}

std::optional<Rejoin> accept_report(const MembershipContext& state, NodeNumber sender,
                                    const std::string& incarnation) {
  const auto found = state.members.peers.find(sender);
  if (found == state.members.peers.end() || found->second.state != State::kReporting)
    return std::nullopt;
  Peer& peer = found->second;
  const Rejoin rejoin{.booted = !peer.incarnation.empty() && peer.incarnation != incarnation,
                      .doubtful = peer.doubtful};
  peer.state = State::kMember;
  if (rejoin.booted) {
    peer.receipts = {};
    peer.condemned = false;
  }
  peer.doubtful = false;
  peer.incarnation = incarnation;
  note_boots(state);
  return rejoin;
}

bool mark_fenced(const MembershipContext& state, NodeNumber node, const message::Fenced& message) {
  const auto known = state.members.peers.find(node);
  // Which boot speaks there is told by its report, which is on its way.
  if (known != state.members.peers.end() && known->second.state == State::kReporting) return false;
  // It has booted since: that is what the fencing was for. Where it is lost again, the fencing says
  // nothing of what it runs now.
  if (known != state.members.peers.end() && known->second.incarnation != message.incarnation &&
      (is_in_group(known->second) || !known->second.incarnation.empty())) {
    return false;
  }
  if (node == state.self()) {
    state.exiting = true;
    state.out.push_back(effect::Exit{
        effect::After::kReset,
        "this node was fenced, as the others say, and is alive: they run its resources"});
    return true;
  }
  Peer& peer = state.members.peers[node];
  peer.state = State::kFenced;
  peer.leaving = false;
  peer.condemned = false;
  state.report(report::NodeGone{node});
  return true;
}

bool take_receipt(const MembershipContext& state, NodeNumber sender,
                  const message::Result& message) {
  if (message.receipt == 0) return true;
  const auto peer = state.members.peers.find(sender);
  return peer != state.members.peers.end() && peer->second.receipts.take(message.receipt);
}

}  // namespace systole::crmd
