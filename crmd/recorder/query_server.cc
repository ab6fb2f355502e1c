#include "crmd/recorder/query_server.h"

#include <sys/socket.h>

#include <algorithm>

#include "lib/ipc/credentials.h"

namespace systole::recorder {
namespace {

namespace ask = history::ask;

constexpr std::size_t kClientsMax = 256;
constexpr std::ptrdiff_t kClientsPerUserMax = 32;
constexpr std::size_t kRequestMax = 1024;
/// Stands for all users who may not read the history. They share one limit of connections.
constexpr auto kStranger = static_cast<uid_t>(-1);

}  // namespace

base::Result<void> QueryServer::listen(const std::string& path) {
  // A file has only one group, and the dashboard's account is not in haclient.
  auto listener = history::listen_at(path, 0666);
  if (!listener) return listener.error();
  listener_ = std::move(*listener);
  auto watch = loop_.watch(listener_.get(), {.readable = true}, [this](auto) { accept(); });
  if (!watch) return watch.error();
  listening_ = std::move(*watch);
  return {};
}

void QueryServer::accept() {
  process::UniqueFd fd(accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  const auto credentials = fd ? ipc::peer_credentials(fd.get()) : std::nullopt;
  if (!credentials || clients_.size() >= kClientsMax) return;
  const uid_t uid = ipc::may_connect(*credentials) ? credentials->uid : kStranger;
  const auto same_user = [&](const auto& entry) { return entry.second.uid == uid; };
  if (std::ranges::count_if(clients_, same_user) >= kClientsPerUserMax) return;
  const std::uint64_t id = ++last_id_;
  auto socket = history::FrameSocket::attach(
      loop_, std::move(fd),
      {.on_message = [this, id](std::string_view bytes) { on_request(id, bytes); },
       .on_closed = [this, id] { clients_.erase(id); }},
      kRequestMax);
  if (socket) clients_[id] = {.uid = uid, .socket = std::move(*socket)};
}

void QueryServer::on_request(std::uint64_t id, std::string_view bytes) {
  Client& client = clients_.at(id);
  const auto request = history::decode<ask::Request>(bytes);
  // A client that asks again before it has read its answer could fill our memory.
  if (!request || client.socket->waiting_bytes() > 0) {
    clients_.erase(id);
    return;
  }
  if (client.uid == kStranger) {
    client.socket->send(history::encode(
        ask::Reply{base::legacy_number(base::Errc::kPermission),
                   "only root and members of the group haclient may read the history"}));
  } else if (std::holds_alternative<ask::Subscribe>(*request)) {
    client.subscribed = true;
    client.socket->send("");
  } else if (std::holds_alternative<ask::Check>(*request)) {
    if (ipc::is_privileged(client.uid)) handlers_.check();
  } else {
    const std::string user = ipc::user_name(client.uid);
    const auto reply = handlers_.answer({user, ipc::groups_listing(user)}, *request);
    client.socket->send(reply ? history::encode(*reply)
                              : history::encode(ask::Reply{base::legacy_number(reply.error().code),
                                                           reply.error().message}));
  }
}

void QueryServer::notify() {
  for (auto& [id, client] : clients_) {
    if (client.subscribed && client.socket->waiting_bytes() == 0) client.socket->send("");
  }
}

}  // namespace systole::recorder
