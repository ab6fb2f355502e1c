#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "lib/corosync_conf/settings.h"
#include "lib/netlink/ip_address.h"

/// Which network carries the traffic between nodes. It should not be the clients' network: if a
/// mirror's primary lost that, it would keep the only current copy where no client can reach it,
/// and with a second link Corosync would see no reason to fence it.
namespace systole::crmd::mirrors {

struct NodeNetworks {
  struct Address {
    std::string interface;
    netlink::IpAddress address;
    int prefix_length = 0;
  };
  std::vector<Address> addresses;
  std::set<std::string> routed;  ///< the interfaces that have a default route

  /// Null if the node does not have this address.
  const Address* find(std::string_view text) const;
};

/// Reads the output of `ip -oneline address show` and of `ip -oneline route show default`.
NodeNetworks parse_networks(std::string_view addresses, std::string_view routes);

/// One IP address for each node.
using LinkAddresses = std::vector<std::string>;

/// From the worst to the best.
enum class Exposure : std::uint8_t {
  kClients,  ///< its interface has the network of a service's address
  kShared,   ///< it has a router, or nothing shows that the clients use another network
  kPrivate,
};

struct ChosenLink {
  LinkAddresses addresses;
  Exposure exposure = Exposure::kShared;

  bool needs_encryption() const { return exposure != Exposure::kPrivate; }
};

/// The least exposed of the candidates, and among equals the last. `services` are the addresses at
/// which clients reach the cluster. REQUIRES: there is a candidate, with an address for each node.
ChosenLink choose_link(const std::vector<LinkAddresses>& candidates,
                       const std::vector<NodeNetworks>& nodes,
                       const std::vector<std::string>& services);

base::Result<std::vector<NodeNetworks>> read_networks(const std::vector<machines::Machine*>& nodes);

/// Corosync's links between these nodes, in the order of their numbers. It leaves out a link whose
/// names do not resolve.
std::vector<LinkAddresses> links_between(const std::vector<machines::Machine*>& nodes,
                                         const std::vector<corosync_conf::Node>& members);

}  // namespace systole::crmd::mirrors
