#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agents/executor/shell/transport.h"
#include "agents/remote/listener.h"
#include "agents/remote/session_store.h"

namespace systole::remoted {

/// The remote protocol between the listener and the executor's endpoint. A peer must register
/// first and once, and number its requests; one that does not is dropped.
class Gateway final : public executor::Transport {
 public:
  struct Handlers {
    /// A controller that serves this node's tools has registered, or its connection has ended.
    std::function<void(ConnectionId)> on_controller;
    std::function<void(ConnectionId)> on_controller_gone;
    /// A controller has sent a <lrmd_ipc_proxy>.
    std::function<void(ConnectionId, xml::Element)> on_proxy_message;
    /// The cluster relies on this node's watchdog, with this `stonith-watchdog-timeout`.
    std::function<void(std::string_view timeout)> on_watchdog_check;
    /// Whether a new session could be resumed after a crash.
    std::function<bool()> is_durable;
  };

  /// `loop` and `session` outlive this.
  Gateway(daemon::EventLoop& loop, ListenerOptions options, SessionStore& session,
          Handlers handlers);

  /// It must not be given a socket before start().
  Listener& listener() { return listener_; }

  /// The controller that has registered last, of those that are connected. There are two while the
  /// connection migrates, and until the connection of a lost one has timed out.
  std::optional<ConnectionId> controller() const;

  base::Result<void> start(ipc::Server::Handlers handlers) override;
  executor::Admission admit(const ipc::Peer& peer, xml::Element command) override;
  base::Result<void> respond(ConnectionId connection, std::int32_t request,
                             const xml::Document& reply) override;
  base::Result<void> send_event(ConnectionId connection, const xml::Document& event) override;
  void broadcast(const std::vector<ConnectionId>& connections, const xml::Document& event) override;

 private:
  struct Client {
    ipc::Peer peer;
    std::string host;
    bool registered = false;
    std::string session{};  ///< empty if the client has none
  };

  void on_connect(ConnectionId id, const std::string& host);
  void on_message(ConnectionId id, const std::string& text);
  void on_disconnect(ConnectionId id);
  void on_registration(Client& client, xml::Element command, ipc::Message message);
  executor::Admission resume(Client& client, std::string_view session);

  SessionStore& session_;
  Handlers handlers_;
  ipc::Server::Handlers endpoint_;
  std::map<ConnectionId, Client> clients_;
  std::vector<ConnectionId> controllers_;  ///< in the order of their registrations
  Listener listener_;
};

}  // namespace systole::remoted
