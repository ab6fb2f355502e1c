#include "agents/remote/listener.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::remoted {
namespace {

using base::Errc;
using base::log;
using base::LogLevel;

constexpr std::chrono::milliseconds kAcceptPause{100};
/// Longer than the cluster waits for this node: the cluster decides when a connection has failed.
constexpr std::chrono::seconds kPeerPatience{60};
constexpr std::size_t kRefusalsLogged = 10;
constexpr std::chrono::seconds kRefusalPeriod{60};

void set_option(const process::UniqueFd& socket, int level, int name, int value) {
  ::setsockopt(socket.get(), level, name, &value, sizeof value);
}

base::Result<process::UniqueFd> bind_to(const std::string& address, std::uint16_t port) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const std::string what = base::cat("cannot listen on ", address, " port ", port, ": ");
  const int unknown = ::getaddrinfo(address.c_str(), base::cat(port).c_str(), &wanted, &found);
  if (unknown != 0) return {Errc::kInvalidArgument, what + ::gai_strerror(unknown)};
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, ::freeaddrinfo);
  int error = 0;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    process::UniqueFd socket(
        ::socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (socket) {
      set_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
      if (each->ai_family == AF_INET6) set_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0);
      if (::bind(socket.get(), each->ai_addr, each->ai_addrlen) == 0 &&
          ::listen(socket.get(), SOMAXCONN) == 0) {
        return socket;
      }
    }
    error = errno;
  }
  return {Errc::kIo, what + std::strerror(error)};
}

std::string host_of(const sockaddr_storage& address, socklen_t size) {
  std::array<char, NI_MAXHOST> text{'?'};
  ::getnameinfo(reinterpret_cast<const sockaddr*>(&address), size, text.data(), text.size(),
                nullptr, 0, NI_NUMERICHOST);
  constexpr std::string_view kMappedIpv4 = "::ffff:";
  const std::string_view host(text.data());
  return std::string(host.starts_with(kMappedIpv4) ? host.substr(kMappedIpv4.size()) : host);
}

std::uint16_t port_of(const process::UniqueFd& socket) {
  // The port is at the same place in both families' addresses.
  sockaddr_in6 address{};
  socklen_t size = sizeof address;
  ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin6_port);
}

base::Result<std::unique_ptr<remote::Stream>> server_stream(
    const base::Result<remote::SharedKey>& key, int socket) {
  if (!key) return key.error();
  const base::Result<std::shared_ptr<const remote::Tls>> tls = remote::Tls::create_server(*key);
  if (!tls) return tls.error();
  return (*tls)->make_stream(socket);
}

}  // namespace

Listener::Listener(daemon::EventLoop& loop, ListenerOptions options, Handlers handlers)
    : loop_(loop), options_(std::move(options)), handlers_(std::move(handlers)) {}

base::Result<std::uint16_t> Listener::listen(const std::string& address, std::uint16_t port) {
  base::Result<process::UniqueFd> socket = bind_to(address.empty() ? "::" : address, port);
  if (!socket && address.empty()) socket = bind_to("0.0.0.0", port);
  if (!socket) return socket.error();
  socket_ = std::move(*socket);
  if (base::Result<void> watched = watch_socket(); !watched) return watched.error();
  return port_of(socket_);
}

base::Result<void> Listener::watch_socket() {
  base::Result<daemon::Watch> watch =
      loop_.watch(socket_.get(), {.readable = true}, [this](daemon::Readiness) { accept(); });
  if (!watch) return watch.error();
  watch_ = std::move(*watch);
  return {};
}

// One connection for each turn of the loop, so that a flood cannot starve the established ones.
void Listener::accept() {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  process::UniqueFd socket(::accept4(socket_.get(), reinterpret_cast<sockaddr*>(&address), &size,
                                     SOCK_CLOEXEC | SOCK_NONBLOCK));
  if (socket) {
    set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
    adopt(std::move(socket), host_of(address, size));
  } else if (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM) {
    // The connection stays in the queue, and would wake the loop without end.
    log_refusal("a peer", std::strerror(errno));
    watch_.set_interest({});
    accept_pause_ =
        loop_.call_after(kAcceptPause, [this] { watch_.set_interest({.readable = true}); });
  }
}

void Listener::adopt(process::UniqueFd socket, const std::string& host) {
  base::Result<std::unique_ptr<remote::Stream>> stream =
      server_stream(options_.read_key(), socket.get());
  if (!stream) {
    log_refusal(host, stream.error().message);
    return;
  }
  const ConnectionId id(++last_id_);
  Peer& peer = peers_[id];
  peer.host = host;
  peer.connection = std::make_unique<remote::Connection>(
      std::move(socket), std::move(*stream), remote::Connection::Limits{.ordered = true});
  peer.connection->expect_signs_of_life(kPeerPatience);
  base::Result<daemon::Watch> watch = loop_.watch(peer.connection->fd(), {.readable = true},
                                                  [this, id](daemon::Readiness) { on_ready(id); });
  if (!watch) {
    drop(id, watch.error().message);
    return;
  }
  peer.watch = std::move(*watch);
  peer.timer = loop_.call_after(options_.handshake_timeout,
                                [this, id] { drop(id, "the TLS handshake timed out"); });
  make_room();
}

// Refusing the newcomer would let idle connections lock the cluster out, and evicting the oldest of
// all would let one fast host do so.
void Listener::make_room() {
  struct Share {
    std::size_t count = 0;
    ConnectionId oldest{};
  };
  std::map<std::string_view, Share> shares;
  Share largest;
  std::size_t total = 0;
  for (const auto& [id, peer] : peers_) {
    if (peer.authenticated || peer.closing) continue;
    ++total;
    Share& share = shares[peer.host];
    if (share.count++ == 0) share.oldest = id;
    if (share.count > largest.count) largest = share;
  }
  if (total > options_.handshakes_max) drop(largest.oldest, "too many handshakes are under way");
}

void Listener::on_ready(ConnectionId id) {
  Peer& peer = peers_.at(id);
  remote::Connection& connection = *peer.connection;
  const base::Result<void> advanced = connection.advance();
  if (connection.established() && !peer.authenticated) {
    peer.authenticated = true;
    handlers_.on_connect(id, peer.host);
  }
  if (peer.authenticated && !deliver(id, peer)) return;
  if (advanced) {
    peer.watch.set_interest(connection.interest());
  } else if (connection.unread() > 0) {
    drop(id, "its last message is truncated");
  } else if (peer.authenticated && advanced.error().code == Errc::kNotConnected) {
    log(LogLevel::kNotice, "The connection from ", peer.host, " has ended");
    close(id, peer);
  } else {
    drop(id, advanced.error().message);
  }
}

/// Returns false if the peer was dropped.
bool Listener::deliver(ConnectionId id, Peer& peer) {
  while (!peer.closing) {
    const base::Result<std::optional<std::string>> message = peer.connection->next();
    if (!message) {
      drop(id, base::cat("invalid frame: ", message.error().message));
    } else if (message->has_value()) {
      handlers_.on_message(id, **message);
    } else if (peer.connection->unread() == 0) {
      peer.timer.cancel();
      return true;
    } else {
      peer.timer = loop_.call_after(options_.frame_timeout,
                                    [this, id] { drop(id, "its last message is truncated"); });
      return true;
    }
  }
  return false;
}

void Listener::send(ConnectionId id, std::string_view text) {
  const auto found = peers_.find(id);
  if (found == peers_.end() || found->second.closing) return;
  Peer& peer = found->second;
  if (const base::Result<void> sent = peer.connection->send(text); !sent) {
    drop(id, sent.error().message);
    return;
  }
  peer.watch.set_interest(peer.connection->interest());
}

std::size_t Listener::backlog(ConnectionId id) const {
  const auto found = peers_.find(id);
  return found == peers_.end() ? 0 : found->second.connection->backlog();
}

void Listener::drop(ConnectionId id, std::string_view reason) {
  const auto found = peers_.find(id);
  if (found == peers_.end() || found->second.closing) return;
  Peer& peer = found->second;
  if (peer.authenticated) {
    log(LogLevel::kWarning, "Dropped the connection from ", peer.host, ": ", reason);
  } else {
    log_refusal(peer.host, reason);
  }
  close(id, peer);
}

// The caller may be a handler that still uses the peer, so it is removed later.
void Listener::close(ConnectionId id, Peer& peer) {
  peer.closing = true;
  peer.watch.cancel();
  peer.timer = loop_.call_after(std::chrono::milliseconds(0), [this, id] {
    const bool authenticated = peers_.extract(id).mapped().authenticated;
    if (authenticated) handlers_.on_disconnect(id);
  });
}

// Anybody can cause these messages, and must not be able to fill the disk with them.
void Listener::log_refusal(const std::string& host, std::string_view reason) {
  if (++refusals_ <= kRefusalsLogged) {
    log(LogLevel::kWarning, "Refused a connection from ", host, ": ", reason);
  }
  if (refusals_ > 1) return;
  refusal_period_ = loop_.call_after(kRefusalPeriod, [this] {
    const std::size_t count = std::exchange(refusals_, 0);
    if (count <= kRefusalsLogged) return;
    log(LogLevel::kWarning, "Refused ", count - kRefusalsLogged,
        " more connections in the last minute");
  });
}

}  // namespace systole::remoted
