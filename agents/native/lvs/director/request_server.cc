#include "agents/native/lvs/director/request_server.h"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <utility>

#include "agents/native/lvs/control/channel.h"

namespace systole::lvs {
namespace {

constexpr std::size_t kLongestRequest = std::size_t{16} << 20;
constexpr std::chrono::seconds kLongestConnection{60};
constexpr std::chrono::milliseconds kAcceptPause{100};

}  // namespace

RequestServer::RequestServer(daemon::EventLoop& loop, process::UniqueFd listener, Handler handler)
    : loop_(loop), listener_(std::move(listener)), handler_(std::move(handler)) {}

base::Result<void> RequestServer::start() {
  auto watch = loop_.watch(listener_.get(), {.readable = true},
                           [this](daemon::Readiness) { accept_connection(); });
  if (!watch) return watch.error();
  watch_ = *std::move(watch);
  return {};
}

void RequestServer::accept_connection() {
  process::UniqueFd client(
      accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!client) {
    // Without a free descriptor the listener stays readable, and the loop would spin.
    watch_.set_interest({});
    pause_ = loop_.call_after(kAcceptPause, [this] { watch_.set_interest({.readable = true}); });
    return;
  }
  const int fd = client.get();
  auto watch = loop_.watch(fd, {.readable = true}, [this, fd](daemon::Readiness) {
    Connection& connection = connections_.at(fd);
    const bool open = connection.is_answering ? write_answer(connection) : read_request(connection);
    if (!open) connections_.erase(fd);
  });
  if (!watch) return;
  Connection& connection = connections_[fd];
  connection.socket = std::move(client);
  connection.watch = *std::move(watch);
  connection.deadline =
      loop_.call_after(kLongestConnection, [this, fd] { connections_.erase(fd); });
}

bool RequestServer::read_request(Connection& connection) {
  std::array<char, 65536> buffer;
  const ssize_t count = recv(connection.socket.get(), buffer.data(), buffer.size(), 0);
  if (count < 0) return errno == EAGAIN || errno == EINTR;
  connection.text.append(buffer.data(), count);
  if (count > 0) return connection.text.size() <= kLongestRequest;

  base::Result<Records> request = decode_records(connection.text);
  if (request && request->empty()) return false;
  connection.text = encode_answer(request ? handler_(*request) : request);
  connection.is_answering = true;
  connection.watch.set_interest({.writable = true});
  return write_answer(connection);
}

bool RequestServer::write_answer(Connection& connection) {
  const ssize_t count =
      send(connection.socket.get(), connection.text.data(), connection.text.size(), MSG_NOSIGNAL);
  if (count < 0) return errno == EAGAIN || errno == EINTR;
  connection.text.erase(0, count);
  return !connection.text.empty();
}

}  // namespace systole::lvs
