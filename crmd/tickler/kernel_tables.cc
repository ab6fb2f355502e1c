#include "crmd/tickler/kernel_tables.h"

#include <sys/socket.h>

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/netlink/addresses.h"
#include "lib/netlink/conntrack.h"
#include "lib/netlink/tcp_sockets.h"
#include "lib/process/file.h"

namespace systole::tickler {
namespace {

using netlink::Protocol;
using netlink::TcpEnd;
using netlink::TcpSocket;
using netlink::TrackedConnection;
using netlink::Translation;

Address address_of(const TcpEnd& end) {
  return Address(end.address.bytes());
}

Connection connection_of(const TcpEnd& local, const TcpEnd& peer) {
  return {peer.port, local.port, address_of(peer)};
}

/// A request would load the modules for tracking on a node that does not use them.
bool tracks_connections() {
  const auto count = process::read_file("/proc/sys/net/netfilter/nf_conntrack_count");
  return count && base::trim(*count) != "0";
}

bool accepts_for(const TcpSocket& listener, const Address& address) {
  const Address bound = address_of(listener.local);
  if (bound == Address()) return !address.is_ipv4() || !listener.is_ipv6_only;
  return bound == address || (address.is_ipv4() && bound == Address(netlink::IpAddress().bytes()));
}

/// Ignores an address that `lists` does not have.
void add_connection(std::map<Address, Connections>& lists, const TcpEnd& local,
                    const TcpEnd& peer) {
  const auto list = lists.find(address_of(local));
  if (list == lists.end() || list->second.size() == kMostConnections) return;
  const Connection connection = connection_of(local, peer);
  // Both ends of a connection from the address to itself are lost together.
  if (connection.peer != list->first && connection.peer.is_ipv4() == list->first.is_ipv4())
    list->second.push_back(connection);
}

base::Result<void> add_forwarded(const std::set<Address>& addresses,
                                 std::map<Address, Connections>& lists) {
  const auto listeners = read_listeners(addresses);
  auto socket = listeners ? netlink::Socket::open(Protocol::kNetfilter) : listeners.error();
  if (!socket) return socket.error();
  return for_each_tracked(*socket, Translation::kDestination, [&](const TrackedConnection& each) {
    const auto ports = listeners->find(address_of(each.destination));
    if (each.is_open && ports != listeners->end() && ports->second.contains(each.destination.port))
      add_connection(lists, each.destination, each.source);
  });
}

base::Result<void> untrack(Translation which,
                           const std::function<bool(const TrackedConnection&)>& is_chosen) {
  if (!tracks_connections()) return {};
  auto socket = netlink::Socket::open(Protocol::kNetfilter);
  return socket ? delete_tracked(*socket, which, is_chosen) : socket.error();
}

}  // namespace

base::Result<std::map<Address, Ports>> read_listeners(const std::set<Address>& addresses) {
  auto socket = netlink::Socket::open(Protocol::kSocketDiagnostics);
  if (!socket) return socket.error();
  std::map<Address, Ports> ports;
  for (const Address& address : addresses) ports[address];
  const auto done =
      for_each_tcp_socket(*socket, netlink::TcpSockets::kListening, [&](const TcpSocket& listener) {
        for (auto& [address, found] : ports) {
          if (accepts_for(listener, address)) found.insert(listener.local.port);
        }
      });
  if (!done) return done.error();
  return ports;
}

base::Result<Sample> read_connections(const std::set<Address>& addresses) {
  auto socket = netlink::Socket::open(Protocol::kSocketDiagnostics);
  if (!socket) return socket.error();
  Sample sample;
  for (const Address& address : addresses) sample.connections[address];
  const auto done = for_each_tcp_socket(
      *socket, netlink::TcpSockets::kConnected,
      [&](const TcpSocket& each) { add_connection(sample.connections, each.local, each.peer); });
  if (!done) return done.error();
  if (tracks_connections()) sample.tracking = add_forwarded(addresses, sample.connections);
  for (auto& [address, list] : sample.connections) list = sorted(std::move(list));
  return sample;
}

base::Result<void> remove_leftovers(std::map<Address, Ports> addresses) {
  // The news of the move may be old. If the address is back, its connections are alive.
  auto routing = netlink::Socket::open(Protocol::kRoute);
  const auto present = routing ? netlink::list_addresses(*routing, AF_UNSPEC) : routing.error();
  if (!present) return present.error();
  for (const netlink::InterfaceAddress& each : *present)
    addresses.erase(Address(each.address.bytes()));
  if (addresses.empty()) return {};
  const auto is_leftover = [&](const TcpEnd& local) {
    const auto spared = addresses.find(address_of(local));
    return spared != addresses.end() && !spared->second.contains(local.port);
  };
  auto socket = netlink::Socket::open(Protocol::kSocketDiagnostics);
  if (!socket) return socket.error();
  const auto aborted =
      abort_tcp_sockets(*socket, [&](const TcpSocket& each) { return is_leftover(each.local); });
  for (const Translation which : {Translation::kNone, Translation::kDestination}) {
    auto untracked = untrack(which, [&](const TrackedConnection& each) {
      return is_leftover(each.destination) || is_leftover(each.source);
    });
    if (!untracked) return untracked;
  }
  if (!aborted) return aborted.error();
  return {};
}

base::Result<void> untrack_tickles(const std::map<Address, Connections>& tickled) {
  return untrack(Translation::kNone, [&](const TrackedConnection& each) {
    const auto list = tickled.find(address_of(each.source));
    return list != tickled.end() &&
           std::ranges::binary_search(list->second, connection_of(each.source, each.destination));
  });
}

}  // namespace systole::tickler
