#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "agents/remote/gateway.h"
#include "lib/base/result.h"
#include "lib/ipc/server.h"
#include "lib/xml/document.h"

namespace systole::remoted {

/// A <lrmd_ipc_proxy> with this lrmd_ipc_op.
xml::Document proxy_message(std::string_view operation);

/// Serves the cluster's IPC endpoints on this node, and passes what tools send there to a
/// controller. The controller decides what their users may do. A tool stays with the controller
/// that it began with, and is disconnected when that is gone or when there is none.
class ToolProxy {
 public:
  /// `gateway` outlives this.
  explicit ToolProxy(Gateway& gateway) : gateway_(gateway) {}

  /// kExists if another process serves one of the endpoints.
  base::Result<void> start(daemon::EventLoop& loop, const std::vector<std::string>& endpoints);

  /// A response or an event for a tool, or the end of its connection.
  void on_message(ConnectionId controller, xml::Element message);
  void on_controller_gone(ConnectionId controller);

 private:
  struct Tool {
    ipc::Server* server = nullptr;
    ConnectionId connection{};
    ConnectionId controller{};
  };

  void on_connect(ipc::Server& server, const ipc::Peer& peer);
  void on_request(const ipc::Peer& peer, const ipc::Message& message);
  void on_disconnect(const ipc::Peer& peer);
  void send(const ipc::Peer& peer, const Tool& tool, const xml::Document& message);

  Gateway& gateway_;
  std::map<std::string, Tool> tools_;  ///< by Peer::uuid, which names a tool on the wire
  std::vector<std::unique_ptr<ipc::Server>> servers_;  ///< last: their handlers use the others
};

}  // namespace systole::remoted
