#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "lib/base/result.h"
#include "lib/netlink/message.h"

struct mnl_socket;

namespace systole::netlink {

enum class Protocol { kRoute, kGeneric, kSocketDiagnostics, kNetfilter };

/// What a subscribed socket has received since the last read.
struct Notifications {
  std::vector<Reply> messages;
  bool overrun = false;  ///< the kernel dropped messages because the queue was full
};

/// A netlink socket in the current network namespace. It is closed on exec.
///
/// The kernel's error numbers become these codes, and the message has the kernel's explanation:
///   kExists       EEXIST
///   kNotFound     ENOENT, ESRCH, ENODEV, EADDRNOTAVAIL
///   kPermission   EPERM, EACCES
///   kUnsupported  EOPNOTSUPP, EAFNOSUPPORT, EPROTONOSUPPORT
///   kBusy         EBUSY, EADDRINUSE
///   kInvalidArgument  EINVAL, ERANGE
///   kIo           all others
/// The message does not name the object; the caller adds that with failed_to().
class Socket {
 public:
  /// A socket for requests.
  static base::Result<Socket> open(Protocol protocol);
  /// A non-blocking socket that receives the notifications of these multicast groups (RTNLGRP_*).
  /// Do not send requests through it.
  static base::Result<Socket> subscribe(Protocol protocol, std::span<const unsigned> groups);

  /// Sends the request and returns all replies once the kernel has acknowledged it. A dump
  /// (NLM_F_DUMP) that the kernel marks as inconsistent is repeated.
  base::Result<std::vector<Reply>> query(const Request& request);
  /// Calls `visit` for each reply of a dump and keeps none, so the table may have any size. It
  /// does not repeat the dump: an entry that comes or goes meanwhile may be missing.
  base::Result<void> for_each(const Request& request,
                              const std::function<void(const Reply&)>& visit);
  /// Like query(), for a request whose only answer is the acknowledgement.
  base::Result<void> execute(const Request& request);

  /// The number of a generic netlink family, such as "IPVS". The kernel loads its module if it can.
  /// kNotFound if the kernel does not have the family.
  base::Result<uint16_t> generic_family(std::string_view name);

  /// Reads waiting notifications without blocking. During a flood it returns before the queue is
  /// empty, and the descriptor stays readable.
  base::Result<Notifications> read_notifications();

  /// A longer answer then fails with kTooLarge, and the socket must not be used again.
  void limit_replies(std::size_t count) { most_replies_ = count; }

  int fd() const;

 private:
  struct Close {
    void operator()(mnl_socket* socket) const;
  };
  explicit Socket(mnl_socket* socket) : socket_(socket) {}
  static base::Result<Socket> create(Protocol protocol, int flags);

  std::unique_ptr<mnl_socket, Close> socket_;
  uint32_t sequence_ = 0;
  std::size_t most_replies_ = SIZE_MAX;
};

/// `error` with the message "cannot WHAT: REASON".
base::Error failed_to(std::string_view what, const base::Error& error);

}  // namespace systole::netlink
