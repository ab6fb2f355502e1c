#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"
#include "lib/ipc/server.h"
#include "lib/process/unique_fd.h"
#include "lib/remote/connection.h"
#include "lib/remote/tls.h"

namespace systole::remoted {

using ipc::ConnectionId;

struct ListenerOptions {
  /// Called for each connection, so that a new key needs no restart.
  std::function<base::Result<remote::SharedKey>()> read_key{};
  /// Peers that have not proven the key yet. One more evicts the oldest of the host that has most.
  std::size_t handshakes_max = 128;
  std::chrono::milliseconds handshake_timeout{10000};
  /// How long a peer may pause in the middle of a message.
  std::chrono::milliseconds frame_timeout{30000};
};

/// The TCP port of a remote node. Its handlers see only peers that have proven the shared key, and
/// nothing is sent to any other peer but TLS's own handshake. No peer can make it block.
class Listener {
 public:
  /// Called from the loop, never from within a member.
  struct Handlers {
    std::function<void(ConnectionId, const std::string& host)> on_connect;
    std::function<void(ConnectionId, const std::string& text)> on_message;
    std::function<void(ConnectionId)> on_disconnect;
  };

  /// `loop` outlives this.
  Listener(daemon::EventLoop& loop, ListenerOptions options, Handlers handlers);

  /// Listens on `address`, or on all IPv4 and IPv6 addresses if that is empty. Returns the port,
  /// which the kernel chooses if `port` is 0. kInvalidArgument for an unknown address, kIo.
  base::Result<std::uint16_t> listen(const std::string& address, std::uint16_t port);

  /// Serves a connected, non-blocking socket.
  void adopt(process::UniqueFd socket, const std::string& host);

  /// Queues a message. A peer that is too far behind is dropped; one that is gone is skipped.
  void send(ConnectionId id, std::string_view text);

  /// Bytes that wait to be sent to the peer.
  std::size_t backlog(ConnectionId id) const;

  /// Logs the reason and ends the connection. No further message of the peer is delivered.
  void drop(ConnectionId id, std::string_view reason);

  /// Open connections, with those that are still in their handshake.
  std::size_t connections() const { return peers_.size(); }

 private:
  struct Peer {
    std::string host;
    std::unique_ptr<remote::Connection> connection;
    bool authenticated = false;
    bool closing = false;
    daemon::Timer timer;  ///< of the handshake, of an incomplete message, or of the removal
    daemon::Watch watch;  ///< last: it ends before the socket is closed
  };

  base::Result<void> watch_socket();
  void accept();
  void make_room();
  void on_ready(ConnectionId id);
  bool deliver(ConnectionId id, Peer& peer);
  void close(ConnectionId id, Peer& peer);
  void log_refusal(const std::string& host, std::string_view reason);

  daemon::EventLoop& loop_;
  ListenerOptions options_;
  Handlers handlers_;
  std::map<ConnectionId, Peer> peers_;
  std::uint64_t last_id_ = 0;
  std::size_t refusals_ = 0;  ///< since `refusal_period_` was started
  daemon::Timer refusal_period_;
  daemon::Timer accept_pause_;
  process::UniqueFd socket_;
  daemon::Watch watch_;
};

}  // namespace systole::remoted
