#pragma once

#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"

/// Finding one replica after a change of members.
///
/// CPG delivers the same messages to all members between two changes. After a change nothing is
/// applied; the leader (smallest number) asks for summaries, which makes one point of the order at
/// which all stand. When all summaries are there everyone sees the same winner; it sends its
/// replica if somebody's differs. The configuration may come from another
/// member (ancestry.h). Then what was delivered meanwhile is applied. A round that the next change
/// interrupts is as if it had not been: what was held is sent again by its senders.
namespace systole::crmd {

void on_view(const AgreementContext& state, const event::ViewChanged& event);

void on_quorum_changed(const AgreementContext& state, const event::QuorumChanged& event);

/// The leader's own quorum information may be complete now.
void begin_round_if_ready(const AgreementContext& state, bool whatever_quorum_says);
/// Begins a round of the present view but those of it that are silent.
void begin_round(const AgreementContext& state, std::set<NodeNumber> silent);
/// votequorum has had its time to say the same as CPG: its last word counts.
void on_quorum_overdue(const AgreementContext& state);

/// Returns whether a round has begun, for which this node has to send its summary.
bool on_sync_begin(const AgreementContext& state, NodeNumber sender,
                   const message::SyncBegin& message);
/// Returns whether that was the last summary of the round.
bool on_summary(const AgreementContext& state, NodeNumber sender, message::Summary message);

/// Chooses the protocol level, the authority and the source of the configuration from the
/// summaries. Returns false if the round is abandoned (negotiation.h).
bool decide(const AgreementContext& state);
/// Whether the members need the source's configuration, or only its lineage.
bool needs_configuration(const Agreement& agreement);

/// These two return whether the message belongs to the current round.
bool on_replica_image(const AgreementContext& state, NodeNumber sender,
                      const message::ReplicaImage& message);
bool on_configuration(const AgreementContext& state, NodeNumber sender,
                      const message::Configuration& message);

/// After the summaries: the members whose replica or configuration has yet to arrive.
std::set<NodeNumber> missing_senders(const Agreement& agreement);

/// The members have one replica now.
void finish_round(const AgreementContext& state);
/// The highest generation that a member of the round has used or promised.
std::uint64_t highest_promise(const Agreement& agreement);

/// True when the message has to wait for the agreement; it is kept then.
bool hold(const AgreementContext& state, NodeNumber sender, Message& message);

/// Quorum as votequorum and CPG agree on it; nothing while they differ.
std::optional<bool> settled_quorum(const Agreement& agreement, const LocalQuorum& quorum);

/// Is `a` the better replica? A total order, the same on all nodes.
bool better(const message::Summary& a, NodeNumber node_a, const message::Summary& b,
            NodeNumber node_b);

/// How many nodes must have a change on disk, as this node's quorum information says. The group
/// uses what its leader or coordinator told.
std::uint32_t disks_to_ask_for(const Replica& replica, const LocalQuorum& quorum);

}  // namespace systole::crmd
