#pragma once

#include <cstdint>
#include <functional>

#include "lib/base/result.h"
#include "lib/netlink/socket.h"
#include "lib/netlink/tcp_sockets.h"

/// The TCP entries of netfilter's connection tracking. Every function takes a socket of
/// Protocol::kNetfilter, and makes the kernel load its modules for tracking.
namespace systole::netlink {

/// The ends are those of the first packet, before any translation.
struct TrackedConnection {
  TcpEnd source{};
  TcpEnd destination{};
  bool is_open = false;  ///< at least one side may still send
};

/// Whether a DNAT rule has changed the destination.
enum class Translation : uint8_t { kNone, kDestination };

base::Result<void> for_each_tracked(Socket& socket, Translation which,
                                    const std::function<void(const TrackedConnection&)>& visit);

/// Deletes the entries that `is_chosen` accepts.
base::Result<void> delete_tracked(Socket& socket, Translation which,
                                  const std::function<bool(const TrackedConnection&)>& is_chosen);

}  // namespace systole::netlink
