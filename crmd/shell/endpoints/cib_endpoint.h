#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "crmd/core/wire/effect.h"
#include "crmd/shell/endpoints/cib_protocol.h"
#include "crmd/shell/endpoints/cib_transport.h"
#include "crmd/shell/endpoints/endpoint_context.h"
#include "crmd/shell/remote/remote_server.h"
#include "lib/base/result.h"
#include "lib/ipc/server.h"

namespace systole::crmd {

/// Serves the CIB to clients under its three names, which differ in one thing: cib_ro takes no
/// changes; and to clients on other machines, when the CIB names ports for them.
class CibEndpoint {
 public:
  /// Called when sbd begins or ceases to follow the CIB. It follows while its Pacemaker watcher is
  /// connected, has been sent the whole CIB, and is subscribed to the changes.
  using OnSbd = std::function<void(bool follows)>;

  static base::Result<std::unique_ptr<CibEndpoint>> start(EndpointContext& context,
                                                          OnSbd on_sbd = {});

  void reply(const effect::ReplyCib& reply);
  void notify(const effect::NotifyCib& change);

  /// Listens for clients on other machines where the CIB says so by now.
  void follow_ports();

 private:
  struct Client {
    std::string name;
    std::string user;
    bool wants_diffs = false;
    bool wants_refreshes = false;
    bool is_sbd = false;
    bool has_read_all = false;
  };
  struct Service {
    bool read_only = false;
    std::unique_ptr<CibTransport> server;
    std::map<ipc::ConnectionId, Client> clients;
  };
  /// Where an answer goes.
  struct Return {
    Service* service = nullptr;
    ipc::ConnectionId connection;
    std::int32_t request = 0;
    bool as_response = false;
    bool discarded = false;
    CibCallHead head;
    bool reads_all = false;  ///< the call is a query of the whole CIB
  };

  explicit CibEndpoint(EndpointContext& context);

  base::Result<void> open(Service& service, const std::string& name);
  void on_request(Service& service, const ipc::Peer& peer, const ipc::Message& message);
  void on_disconnect(Service& service, const ipc::Peer& peer);
  void on_subscription(Service& service, const ipc::Peer& peer, const ipc::Message& message,
                       const CibSubscription& subscription);
  void on_operation(Service& service, const ipc::Peer& peer, const ipc::Message& message,
                    CibOperation operation);
  /// Answers what concerns the daemon and not the document; nothing for any other operation.
  std::optional<CibAnswer> answer_here(const Service& service, const CibOperation& operation) const;
  /// Whether the node `host` has the replica.
  bool can_answer(const std::string& host) const;
  /// Both return whether the client was sent the answer.
  bool send(const Return& to, const CibAnswer& answer);
  static bool send_text(const Return& to, const std::string& text);
  void review_sbd();

  EndpointContext& context_;
  OnSbd on_sbd_;
  bool sbd_follows_ = false;
  /// The three names, and the clients on other machines.
  std::array<Service, 4> services_;
  RemoteServer* remote_ = nullptr;  ///< of the last of them
  std::map<CallToken, Return> calls_;
};

}  // namespace systole::crmd
