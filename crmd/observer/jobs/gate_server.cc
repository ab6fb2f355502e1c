#include "crmd/observer/jobs/gate_server.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>

#include "crmd/observer/jobs/core/gate_protocol.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

/// One user must not use up the observer's descriptors. A refused gate asks again.
constexpr std::ptrdiff_t kMostConnectionsOfUser = 32;

}  // namespace

base::Result<void> GateServer::listen() {
  mkdir(kGateFolder, 0755);
  unlink(kGateSocket);
  listener_ = process::UniqueFd(socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  std::string_view(kGateSocket).copy(address.sun_path, sizeof address.sun_path - 1);
  if (!listener_ ||
      bind(listener_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      chmod(kGateFolder, 0755) != 0 || chmod(kGateSocket, 0666) != 0 ||
      ::listen(listener_.get(), SOMAXCONN) != 0)
    return process::system_error(base::cat("listen at ", kGateSocket), errno);
  auto watch =
      loop_.watch(listener_.get(), {.readable = true}, [this](daemon::Readiness) { accept_one(); });
  if (!watch) return watch.error();
  watch_ = *std::move(watch);
  return {};
}

void GateServer::accept_one() {
  process::UniqueFd peer(accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
  ucred credentials{};
  socklen_t size = sizeof credentials;
  if (!peer || getsockopt(peer.get(), SOL_SOCKET, SO_PEERCRED, &credentials, &size) != 0) return;
  const auto is_of_user = [&](const auto& each) { return each.second.user == credentials.uid; };
  if (credentials.uid != 0 &&
      std::ranges::count_if(connections_, is_of_user) >= kMostConnectionsOfUser)
    return;
  const std::uint64_t ticket = ++last_ticket_;
  auto watch = loop_.watch(peer.get(), {.readable = true},
                           [this, ticket](daemon::Readiness) { read_request(ticket); });
  if (watch) connections_[ticket] = {credentials.uid, std::move(peer), *std::move(watch)};
}

void GateServer::read_request(std::uint64_t ticket) {
  Connection& connection = connections_.at(ticket);
  std::string request(kLongestGatePacket, '\0');
  const ssize_t size = recv(connection.socket.get(), request.data(), request.size(), 0);
  // A gate that has given up must not take a due time that it will never run.
  pollfd state{connection.socket.get(), POLLRDHUP, 0};
  if (size <= 0 || poll(&state, 1, 0) != 0) {
    connections_.erase(ticket);
    return;
  }
  connection.watch.cancel();
  request.resize(static_cast<std::size_t>(size));
  handler_(ticket, connection.user, request);
}

void GateServer::answer(std::uint64_t ticket, std::string_view text) {
  const auto found = connections_.find(ticket);
  if (found == connections_.end()) return;
  send(found->second.socket.get(), text.data(), text.size(), MSG_NOSIGNAL);
  connections_.erase(found);
}

}  // namespace systole::observer
