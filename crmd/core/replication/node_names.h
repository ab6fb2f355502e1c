#pragma once

#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/message.h"

/// The names of nodes, which are part of what is written of them and so have to be the same on all
/// replicas. Corosync's configuration may name a node differently on each of them, or not at all:
/// then every node knows its own name only.
namespace systole::crmd {

/// What this node is called by its own configuration; nobody knows better.
std::string own_name(const Replica& replica, NodeNumber self);

/// The node's name in Corosync's nodelist. If that has only an address, it is the name that the
/// CIB remembers for the node's number; empty if there is none either.
std::string configured_name(const Replica& replica, NodeNumber node);

/// The name by which the cluster knows the node that a client means: host names are the same in any
/// case. That of a stranger stays as it is.
std::string known_spelling(const Replica& replica, const std::string& name);

/// A round is over: its members are called what they call themselves.
void take_own_names(Replica& replica, const Agreement& agreement);

/// A name is of one node only; the newest word counts.
void set_name(Replica& replica, NodeNumber node, const std::string& name);

/// The name of a node, or its number in decimal: the same on all members once the replica is the
/// group's, and before that what this node's configuration says.
std::string node_name(const Replica& replica, NodeNumber node);
std::optional<NodeNumber> node_number(const Replica& replica, std::string_view name);

/// The node's name if it is a remote one, else nothing.
std::string remote_node_of(const Replica& replica, const std::string& node);

/// Names of all remote nodes of which something is on record.
std::vector<std::string> remote_nodes(const Replica& replica);

/// The id that stands for a node in ids of attributes: its number, or the name of a remote node.
std::string attribute_node_id(const Replica& replica, const std::string& node);

/// The node of that name, or else of that number.
std::optional<NodeNumber> node_named(const Replica& replica, const std::string& name,
                                     const std::string& id);

}  // namespace systole::crmd
