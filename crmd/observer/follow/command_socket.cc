#include "crmd/observer/follow/command_socket.h"

#include <sys/socket.h>
#include <unistd.h>

#include "crmd/observer/follow/commands.h"
#include "lib/base/log.h"

namespace systole::observer::follow {
namespace {

constexpr const char* kCommandSocket = "/run/systole-observer/files";

}  // namespace

CommandSocket::CommandSocket(daemon::EventLoop& loop, Handler handler)
    : loop_(loop), handler_(std::move(handler)) {
  auto listener = history::listen_at(kCommandSocket, 0600);
  const auto give_up = [](const base::Error& error) {
    base::log(base::LogLevel::kWarning, error.message, ", ignoring");
  };
  if (!listener) {
    give_up(listener.error());
    return;
  }
  listener_ = *std::move(listener);
  auto watch =
      loop.watch(listener_.get(), {.readable = true}, [this](daemon::Readiness) { accept(); });
  if (watch) {
    watch_ = *std::move(watch);
  } else {
    give_up(watch.error());
  }
}

void CommandSocket::accept() {
  process::UniqueFd fd(accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
  ucred peer{};
  socklen_t size = sizeof peer;
  if (!fd || getsockopt(fd.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 || peer.uid != 0)
    return;
  const auto client = clients_.emplace(clients_.end());
  auto attached = history::FrameSocket::attach(
      loop_, std::move(fd),
      {.on_message = [this, client](std::string_view text) { (*client)->send(handler_(text)); },
       .on_closed = [this, client] { clients_.erase(client); }});
  if (attached) {
    *client = *std::move(attached);
  } else {
    clients_.erase(client);
  }
}

std::string ask_follower(std::string_view request) {
  const auto fd = history::connect_to(kCommandSocket);
  if (!fd) return refusal({base::Errc::kNotConnected, "the cluster does not run there"});
  const auto answer = history::exchange(fd->get(), request, std::chrono::minutes(10));
  return answer ? *answer : refusal(answer.error());
}

}  // namespace systole::observer::follow
