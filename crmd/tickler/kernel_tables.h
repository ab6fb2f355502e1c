#pragma once

#include <map>
#include <set>

#include "crmd/tickler/core/connection.h"
#include "lib/base/result.h"

/// What this node's sockets and its connection tracking say about service addresses.
namespace systole::tickler {

/// The ports on which a connection to each of the addresses would find a listener.
base::Result<std::map<Address, Ports>> read_listeners(const std::set<Address>& addresses);

struct Sample {
  std::map<Address, Connections> connections;  ///< has an entry for each address
  /// If this failed, the connections of containers are missing.
  base::Result<void> tracking{};
};

/// The connections that end on this node, also after the address has gone.
///
/// A connection that DNAT forwards counts if its port has a listener, as a published port of a
/// container has. Any other may end on another machine, where it survives a failover.
base::Result<Sample> read_connections(const std::set<Address>& addresses);

/// Aborts the sockets of addresses that have moved to another node, and stops tracking them.
/// It spares the given ports, and an address that is on an interface of this node.
base::Result<void> remove_leftovers(std::map<Address, Ports> addresses);

/// Connection tracking takes a tickle for the first packet of an outgoing connection. A firewall
/// would then drop the SYN of a client that comes back from the same port, as NFS clients do. This
/// deletes such entries.
base::Result<void> untrack_tickles(const std::map<Address, Connections>& tickled);

}  // namespace systole::tickler
