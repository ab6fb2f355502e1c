#pragma once

#include <set>
#include <vector>

#include "crmd/core/membership/membership_state.h"
#include "lib/xml/element.h"

/// Tells the nodes that may run services from those that were only added to Corosync's nodelist.
///
/// A node gets its entry in `<nodes>` when it first joins, and nothing is started on it before
/// that. The entries on the members' disks therefore name the nodes that may run services. A *new*
/// node has no entry, so the policy engine neither fences it nor waits for it. See decision 0033.
namespace systole::crmd {

/// Builds the roster from the configuration on disk. All nodes are on it if that configuration
/// names none or was written by another program: then it is no record of who has joined.
void start_roster(const MembershipContext& state);

/// Adds the nodes that have got an entry. Call it whenever the configuration may have changed.
void update_roster(const MembershipContext& state);

/// Adds the nodes that a description of the cluster names, even if the change was refused: the DC
/// would otherwise send it again and again.
void add_described_nodes(const MembershipContext& state, xml::Element configuration);

/// Adds the rosters of the round's members. Returns whether that added a node.
bool merge_rosters(const MembershipContext& state);

/// Replaces the nodelist by the one that Corosync has reloaded.
void change_nodelist(const MembershipContext& state, const std::vector<ConfiguredNode>& nodes);

/// The nodes of the nodelist that have an entry with their id or their name.
std::set<NodeNumber> nodes_with_entry(const Replica& replica);

/// A client has deleted entries; `before` is nodes_with_entry() before that. Their nodes are new.
void note_deleted_entries(const MembershipContext& state, const std::set<NodeNumber>& before);

/// The group is about to forget this node. If it is down, the rosters of members that return later
/// do not make it a node that may run services, just as they would not without the removal.
void note_removed_node(const MembershipContext& state, NodeNumber node);

/// Whether the group knows a node of this name by another id. It keeps that id until it joins.
bool is_known_by_another_id(const Replica& replica, const Members& members,
                            const ConfiguredNode& node);

/// The nodes on the roster of which the group knows nothing.
std::set<NodeNumber> unseen_nodes(const Replica& replica, const Members& members);

/// The nodes that are not on the roster, that the group has not seen, and that may nevertheless
/// have joined a partition of which no member knows, because they were not added in its sight.
std::set<NodeNumber> presumably_new_nodes(const Replica& replica, const Members& members);

}  // namespace systole::crmd
