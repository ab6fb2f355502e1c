#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "crmd/shell/remote/proxy_session.h"
#include "lib/daemon/event_loop.h"
#include "lib/xml/document.h"

namespace systole::crmd {

/// Whether the status section of `cib` shows the remote node in maintenance mode.
bool is_in_maintenance(xml::Element cib, const std::string& node);

/// The clients on one remote node. They find the cluster's services there as on any other node;
/// what they say comes through the connection, and the daemons of this node answer it.
class RemoteProxies : public std::enable_shared_from_this<RemoteProxies> {
 public:
  struct Handlers {
    std::function<void(xml::Document)> send;  ///< tells the remote node something
    std::function<void()> on_shutdown;        ///< the remote node wants to leave in good order
    std::function<bool()> in_maintenance{};
  };

  /// `loop` outlives this.
  RemoteProxies(daemon::EventLoop& loop, std::string node, Handlers handlers)
      : loop_(loop), node_(std::move(node)), handlers_(std::move(handlers)) {}

  /// A <lrmd_ipc_proxy> of the remote node.
  void on_message(xml::Element message);

  /// Ends them all. This lives until they are gone, which may take a moment.
  void close();

 private:
  struct Client {
    std::string service;
    std::unique_ptr<ProxySession> session;
  };

  void shut_down();
  void open(const std::string& id, const std::string& service);
  void pass_on(Client& client, xml::Element message);
  void tell(const std::string& id, const char* what, const std::string& text,
            std::int32_t request = 0);
  void on_end(const std::string& id);

  daemon::EventLoop& loop_;
  std::string node_;
  Handlers handlers_;
  std::map<std::string, Client> clients_;
};

}  // namespace systole::crmd
