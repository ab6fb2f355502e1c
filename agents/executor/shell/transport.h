#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/ipc/server.h"
#include "lib/xml/document.h"

namespace systole::executor {

/// The decision about a client's registration.
struct Admission {
  int rc = 0;               ///< 0, or the negative errno with which the client is refused
  bool confirms = false;    ///< see ClientRegistered
  bool takes_over = false;  ///< see ClientRegistered
};

/// Carries the messages between the endpoint and its clients: libqb on a cluster node, TLS on a
/// remote node. The members behave as those of ipc::Server. They never call a handler themselves,
/// and they may add attributes to the message that they send.
class Transport {
 public:
  virtual ~Transport() = default;

  /// Once, before anything else. kExists if another process serves the endpoint.
  virtual base::Result<void> start(ipc::Server::Handlers handlers) = 0;

  /// Decides about the registration `command`. The reply to it follows at once.
  virtual Admission admit(const ipc::Peer& peer, xml::Element command) = 0;

  virtual base::Result<void> respond(ipc::ConnectionId connection, std::int32_t request,
                                     const xml::Document& reply) = 0;
  virtual base::Result<void> send_event(ipc::ConnectionId connection,
                                        const xml::Document& event) = 0;
  virtual void broadcast(const std::vector<ipc::ConnectionId>& connections,
                         const xml::Document& event) = 0;
};

/// The IPC endpoint `name` of this node. `loop` outlives the transport.
std::shared_ptr<Transport> local_transport(daemon::EventLoop& loop, std::string name);

}  // namespace systole::executor
