#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "lib/base/result.h"
#include "lib/netlink/ip_address.h"
#include "lib/netlink/socket.h"

/// The TCP sockets of this network namespace; see sock_diag(7). Every function takes a socket of
/// Protocol::kSocketDiagnostics.
namespace systole::netlink {

struct TcpEnd {
  IpAddress address{};
  uint16_t port = 0;
};

/// An IPv4 connection on an IPv6 socket has its IPv4-mapped addresses here.
struct TcpSocket {
  TcpEnd local{};
  TcpEnd peer{};
  bool is_ipv6_only = false;  ///< the option IPV6_V6ONLY; known only for a listener
};

enum class TcpSockets : uint8_t {
  kListening,
  /// From the answer to the peer's SYN until the peer has acknowledged this side's FIN.
  kConnected,
};

/// The kernel walks through its whole hash table for this, however few sockets there are.
base::Result<void> for_each_tcp_socket(Socket& socket, TcpSockets which,
                                       const std::function<void(const TcpSocket&)>& visit);

/// Aborts the connected sockets that `is_chosen` accepts, and returns their number. Their
/// processes get ECONNABORTED. kUnsupported if the kernel lacks CONFIG_INET_DIAG_DESTROY.
base::Result<std::size_t> abort_tcp_sockets(Socket& socket,
                                            const std::function<bool(const TcpSocket&)>& is_chosen);

}  // namespace systole::netlink
