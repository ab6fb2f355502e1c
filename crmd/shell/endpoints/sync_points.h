#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "crmd/core/wire/effect.h"
#include "crmd/shell/endpoints/attribute_protocol.h"
#include "crmd/shell/endpoints/endpoint_context.h"
#include "lib/daemon/event_loop.h"
#include "lib/ipc/server.h"

namespace systole::crmd {

/// Finds out when a client's changes of node attributes are in force, on this node or on all.
///
/// The controller answers a query only after the changes that it got before, and another controller
/// answers a ping only after the messages that precede it. So this needs no message of its own, and
/// works with members of every release.
class SyncPoints {
 public:
  explicit SyncPoints(EndpointContext& context) : context_(context) {}

  /// Calls `reached` when all changes that the controller has got so far are in force at `point`.
  /// A controller that leaves the cluster is not waited for.
  void await(ipc::ConnectionId client, SyncPoint point, std::function<void()> reached);

  /// The client has gone.
  void forget(ipc::ConnectionId client);

  /// Answers to other questions are ignored.
  void on_reply(const effect::ReplyAttributes& reply);
  void on_reply(const effect::ReplyPing& reply);

 private:
  struct Wait {
    ipc::ConnectionId client;
    SyncPoint point = SyncPoint::kLocal;
    std::function<void()> reached;
    bool is_applied_here = false;
    std::set<std::string> unconfirmed;  ///< the other nodes that have to answer
    daemon::Timer retry;
  };

  void ask(CallToken token);
  void finish_if_confirmed(CallToken token);

  EndpointContext& context_;
  std::map<CallToken, Wait> waits_;
};

}  // namespace systole::crmd
