#include "tests/simulation/remote_machine.h"

#include <algorithm>
#include <utility>

namespace systole::simulation {

void RemoteMachine::on_boot() {
  executor().start();
  const auto broadcast = [this](crmd::event::OperationFinished finished) {
    // Results are told once, and not kept for anybody.
    finished.receipt = 0;
    finished.result.operation.node = name();
    finished.result.operation.node_id = name();
    const std::map<Session, Client> clients = clients_;
    for (const auto& [session, client] : clients) client.on_result(finished);
  };
  executor().connect(broadcast, false);
}

void RemoteMachine::cut(Microseconds time) {
  cut_until_ = std::max(cut_until_, world().now() + time);
  drop_clients();
}

void RemoteMachine::drop_clients() {
  // A connection on which nothing comes counts as lost after 12 seconds.
  for (auto& [session, client] : std::exchange(clients_, {})) {
    world().after(world().between(100us, 12s), client.on_lost);
  }
}

std::optional<RemoteMachine::Session> RemoteMachine::connect(Client client) {
  if (!powered() || world().now() < cut_until_) return std::nullopt;
  services().note_connected();
  clients_.emplace(next_session_, std::move(client));
  return next_session_++;
}

}  // namespace systole::simulation
