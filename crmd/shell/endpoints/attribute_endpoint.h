#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "crmd/core/wire/effect.h"
#include "crmd/shell/endpoints/acknowledgement.h"
#include "crmd/shell/endpoints/attribute_protocol.h"
#include "crmd/shell/endpoints/endpoint_context.h"
#include "crmd/shell/endpoints/sync_points.h"
#include "lib/base/result.h"
#include "lib/ipc/server.h"

namespace systole::crmd {

/// Serves node attributes to clients (attrd).
class AttributeEndpoint {
 public:
  static base::Result<std::unique_ptr<AttributeEndpoint>> start(EndpointContext& context);

  void reply(const effect::ReplyAttributes& reply);
  void reply(const effect::ReplyPing& reply) { sync_points_.on_reply(reply); }

 private:
  struct Return {
    ipc::ConnectionId connection;
    std::int32_t request = 0;
    bool as_response = false;
    std::string user;  ///< on whose behalf
  };

  explicit AttributeEndpoint(EndpointContext& context) : context_(context), sync_points_(context) {}

  void on_request(const ipc::Peer& peer, const ipc::Message& message);
  void name_actors(const ipc::Peer& peer, AttributeChanges& changes) const;
  /// How the changes are refused, if they are.
  std::optional<AckStatus> refusal_of(const AttributeChanges& changes) const;
  void on_question(const ipc::Peer& peer, const ipc::Message& message, AttributeQuestion question);
  /// kOk, or why one of the changes was dropped.
  AckStatus on_changes(const ipc::Peer& peer, AttributeChanges changes);
  void acknowledge(const ipc::Peer& peer, const ipc::Message& message, std::string_view text);

  EndpointContext& context_;
  std::unique_ptr<ipc::Server> server_;
  std::map<CallToken, Return> calls_;
  SyncPoints sync_points_;
};

}  // namespace systole::crmd
