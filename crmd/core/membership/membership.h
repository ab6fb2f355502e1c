#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/core/membership/membership_state.h"
#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"

/// Who is in the cluster and in which state, and how the CIB shows it (`node_state`). Everything
/// here happens on all members at the same point of the order, but for the timers, on which only
/// the coordinator acts.
namespace systole::crmd {

/// A controller that comes back within this time after its death is not held against its node.
constexpr Milliseconds kControllerGrace = std::chrono::seconds(10);

void note_departures(const MembershipContext& state, const event::ViewChanged& event);

/// A round is complete: members that are new here join, in order of seniority.
void settle_members(const MembershipContext& state);

/// The members of the round. Those that come without a place in the replica that counts get theirs
/// as they had it among each other; a process that has just begun comes last.
std::vector<NodeNumber> in_order_of_age(const Agreement& agreement);
bool has_booted(const Peer& peer, const message::Summary& summary);

/// What the group knew of a node before its report.
struct Rejoin {
  bool booted = false;    ///< the group knew an earlier boot of it
  bool doubtful = false;  ///< as in Peer
};
/// Makes the sender of a report a full member. Returns nothing if no report was awaited.
std::optional<Rejoin> accept_report(const MembershipContext& state, NodeNumber sender,
                                    const std::string& incarnation);

/// False when the fencing did not hit the boot of its target that the group knows. If the target is
/// this node, the controller exits.
bool mark_fenced(const MembershipContext& state, NodeNumber node, const message::Fenced& message);

/// Counts a result of an executor once. False: it was delivered before.
bool take_receipt(const MembershipContext& state, NodeNumber sender,
                  const message::Result& message);

void on_grace_over(const MembershipContext& state, NodeNumber node);
/// The node's controller has died, and its successor has no protocol level in common with the
/// group.
void mark_incompatible(const MembershipContext& state, NodeNumber node);
/// votequorum's member list or the coordinator changed: it gives up nodes that Corosync has lost.
void check_absent_nodes(const MembershipContext& state);
void on_given_up(const MembershipContext& state, NodeNumber sender,
                 const message::GivenUp& message);
void on_leave_order(const MembershipContext& state, NodeNumber sender,
                    const message::Leave& message);

bool is_in_group(const Peer& peer);
/// Whether nobody knows what it still does.
bool is_gone_without_goodbye(const Peer& peer);

/// The most senior member; nothing before the first agreement.
std::optional<NodeNumber> coordinator_of(const Agreement& agreement, const Members& members);
bool has_reporters(const Members& members);
/// Whether the CIB shows everything that is known about the nodes, so that a plan can be made.
bool is_membership_recorded(const Replica& replica, const Agreement& agreement,
                            const LocalQuorum& quorum, const Members& members);

/// In the view before this one, as far as its members are in this replica.
std::uint64_t seniority_of_coordinator(const Agreement& agreement, const Members& members);

/// The coordinator tells the group when it knows quorum better than the group does: it came or went
/// without a change of members, or the leader of the last round had not heard of it.
void tell_quorum(const MembershipContext& state, std::uint32_t disks_in_use);

/// The members whose report is awaited.
std::set<NodeNumber> reporting_members(const Agreement& agreement, const Members& members);
/// Whether the node is in the group and has reported.
bool is_full_member(const Members& members, NodeNumber node);

}  // namespace systole::crmd
