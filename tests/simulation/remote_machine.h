#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "tests/simulation/host.h"

namespace systole::simulation {

/// A machine that runs services without being a member. The core of our executor stands in for
/// pacemaker-remoted, to which controllers connect over the network.
class RemoteMachine : public Host {
 public:
  using Session = std::uint64_t;
  /// Someone who is connected.
  struct Client {
    ExecutorDaemon::Sink on_result;  ///< called for everybody's operations
    std::function<void()> on_lost;
  };

  using Host::Host;

  /// Nobody reaches it for so long. What was said on connections that were there is lost.
  void cut(Microseconds time);

  /// Nothing while it cannot be reached.
  std::optional<Session> connect(Client client);
  void disconnect(Session session) { clients_.erase(session); }
  /// What a client says over a dead connection is not heard, and it learns that late.
  bool hears(Session session) const { return clients_.contains(session); }
  bool is_connected() const { return !clients_.empty(); }

 private:
  void on_boot() override;
  void on_power_loss() override { drop_clients(); }
  void drop_clients();

  Microseconds cut_until_{};
  Session next_session_ = 1;
  std::map<Session, Client> clients_;
};

}  // namespace systole::simulation
