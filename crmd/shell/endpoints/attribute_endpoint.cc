#include "crmd/shell/endpoints/attribute_endpoint.h"

#include <utility>

#include "crmd/core/attributes/attribute_pattern.h"
#include "crmd/core/wire/message.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/access.h"
#include "lib/cib/document.h"
#include "lib/cib/read_only_account.h"
#include "lib/ipc/endpoints.h"

namespace systole::crmd {
namespace {

using base::Errc;
using base::log;
using base::LogLevel;
using base::Result;

constexpr std::string_view kLocalHost = "localhost";

// Of one change. Up to a thousand travel in one message, which has a limit.
constexpr std::size_t kChangeBytesMax = std::size_t{64} << 10;

/// What the status section has of an attribute of a node, or the nearest element around its place.
xml::Element record_of(xml::Element cib, std::string_view node, std::string_view name) {
  const xml::Element status = cib.first_child("status");
  if (!status) return cib;
  for (const xml::Element state : status.children("node_state")) {
    if (state.attribute_or("uname", state.id()) != node) continue;
    const xml::Element transient = state.first_child("transient_attributes");
    if (!transient) return state;
    for (const xml::Element set : transient.children()) {
      for (const xml::Element pair : set.children("nvpair")) {
        if (pair.attribute_or("name", {}) == name) return pair;
      }
    }
    return transient;
  }
  return status;
}

/// The values that the reader could as well read in the status section, where attributes are shown.
AttributeAnswer readable_part(xml::Element cib, const cib::Subject& reader,
                              const effect::ReplyAttributes& reply) {
  AttributeAnswer answer = reply.answer;
  if (cib::is_exempt(reader.user) || !cib::access_control_enabled(cib)) return answer;
  const cib::Permissions permissions = cib::Permissions::of(reader, cib);
  const auto hidden = std::erase_if(answer.values, [&](const AttributeAnswer::NodeValue& value) {
    return !permissions.may_read(record_of(cib, value.node, reply.name));
  });
  // Not even that there is such an attribute.
  if (hidden > 0 && answer.values.empty()) return {};
  return answer;
}

std::string_view attribute_refusal_text(AckStatus status) {
  if (status == AckStatus::kPermission) return "the user may only read";
  return status == AckStatus::kBusy ? "too much is on its way to the other nodes"
                                    : "a name or value is too long";
}

}  // namespace

Result<std::unique_ptr<AttributeEndpoint>> AttributeEndpoint::start(EndpointContext& context) {
  std::unique_ptr<AttributeEndpoint> endpoint(new AttributeEndpoint(context));
  AttributeEndpoint* self = endpoint.get();
  ipc::Server::Handlers handlers;
  handlers.on_request = [self](const ipc::Peer& peer, const ipc::Message& message) {
    self->on_request(peer, message);
  };
  handlers.on_disconnect = [self](const ipc::Peer& peer) {
    std::erase_if(self->calls_,
                  [&](const auto& call) { return call.second.connection == peer.connection; });
    self->sync_points_.forget(peer.connection);
  };
  auto server = ipc::Server::start(context.loop, context.prefix + ipc::endpoint::kAttributes,
                                   std::move(handlers));
  if (!server) return server.error();
  endpoint->server_ = std::move(*server);
  return endpoint;
}

void AttributeEndpoint::on_request(const ipc::Peer& peer, const ipc::Message& message) {
  auto decoded = decode_attribute_message(message.text);
  if (!decoded) {
    log(LogLevel::kWarning, "Refused what ", describe(peer),
        " asked of the node attributes: ", decoded.error().message);
    const bool junk = decoded.error().code == Errc::kProtocol;
    acknowledge(peer, message,
                attribute_acknowledgement(junk ? AckStatus::kProtocol : AckStatus::kInvalid));
    return;
  }
  if (auto* question = std::get_if<AttributeQuestion>(&*decoded)) {
    on_question(peer, message, std::move(*question));
    return;
  }
  auto changes = std::get<AttributeChanges>(std::move(*decoded));
  name_actors(peer, changes);
  if (const auto refused = refusal_of(changes)) {
    log(LogLevel::kWarning, "Refused a change of node attributes of ", describe(peer), ": ",
        attribute_refusal_text(*refused));
    acknowledge(peer, message, attribute_acknowledgement(*refused));
    return;
  }
  if (const SyncPoint point = changes.sync_point;
      point != SyncPoint::kNone && message.expects_response()) {
    if (const AckStatus status = on_changes(peer, std::move(changes)); status != AckStatus::kOk) {
      acknowledge(peer, message, attribute_acknowledgement(status));
      return;
    }
    sync_points_.await(peer.connection, point, [this, client = peer.connection, id = message.id] {
      (void)server_->respond(client, id, attribute_acknowledgement(AckStatus::kOk)).ok();
    });
    return;
  }
  // An update is acknowledged even unasked, but nothing may go to a response channel on which
  // nobody waits.
  acknowledge(peer, message, attribute_acknowledgement(AckStatus::kIndeterminate));
  on_changes(peer, std::move(changes));
}

void AttributeEndpoint::on_question(const ipc::Peer& peer, const ipc::Message& message,
                                    AttributeQuestion question) {
  AttributeQuery& query = question.query;
  if (query.node == kLocalHost) query.node = context_.self_name;
  const CallToken token = context_.new_token();
  calls_.emplace(token, Return{.connection = peer.connection,
                               .request = message.id,
                               .as_response = message.expects_response(),
                               .user = acting_user(peer, question.user)});
  context_.deliver(event::AttributeQueryCall{token, std::move(query)});
}

/// Groups are looked up once for each user, however many changes there are.
void AttributeEndpoint::name_actors(const ipc::Peer& peer, AttributeChanges& changes) const {
  std::map<std::string, std::vector<std::string>> groups;
  for (AttributeChanges::Change& change : changes.changes) {
    AttributeRequest& request = change.request;
    request.user = acting_user(peer, request.user);
    const auto [known, added] = groups.try_emplace(request.user);
    if (added) known->second = groups_for_access(context_, request.user);
    request.groups = known->second;
  }
}

std::optional<AckStatus> AttributeEndpoint::refusal_of(const AttributeChanges& changes) const {
  std::size_t total = 0;
  for (const AttributeChanges::Change& change : changes.changes) {
    if (cib::is_read_only_account(change.request.user)) return AckStatus::kPermission;
    const std::size_t bytes = encoded_size(change.request);
    if (bytes > kChangeBytesMax) return AckStatus::kInvalid;
    total += bytes;
  }
  if (!context_.has_room(total)) return AckStatus::kBusy;
  return std::nullopt;
}

AckStatus AttributeEndpoint::on_changes(const ipc::Peer& peer, AttributeChanges changes) {
  AckStatus status = AckStatus::kOk;
  for (AttributeChanges::Change& change : changes.changes) {
    AttributeRequest& request = change.request;
    if (request.node.empty() && !change.node_id.empty()) {
      for (const NodeView& node : context_.controller.nodes()) {
        if (std::to_string(node.number.value()) == change.node_id) request.node = node.name;
      }
      if (request.node.empty()) {
        log(LogLevel::kWarning, "Refused a request of ", describe(peer),
            " about attributes of unknown node ", change.node_id);
        status = AckStatus::kInvalid;
        continue;
      }
    }
    // Here, since it also concerns the attributes that those before it make.
    if (!request.pattern.empty() &&
        !context_.has_room(context_.controller.size_by_pattern(request))) {
      log(LogLevel::kWarning, "Refused a change of node attributes by a pattern of ",
          describe(peer), ": too much is on its way to the other nodes");
      status = AckStatus::kBusy;
      continue;
    }
    if (!request.pattern.empty() && !AttributePattern::compile(request.pattern)) {
      status = AckStatus::kInvalid;
    }
    context_.deliver(event::AttributeCall{std::move(request)});
  }
  return status;
}

void AttributeEndpoint::acknowledge(const ipc::Peer& peer, const ipc::Message& message,
                                    std::string_view text) {
  if (!message.expects_response()) return;
  (void)server_->respond(peer.connection, message.id, text).ok();
}

void AttributeEndpoint::reply(const effect::ReplyAttributes& reply) {
  sync_points_.on_reply(reply);
  const auto call = calls_.find(reply.token);
  if (call == calls_.end()) return;
  const Return to = call->second;
  calls_.erase(call);
  const xml::Element cib = context_.controller.document().root();
  const cib::Subject reader{.user = to.user, .groups = groups_for_access(context_, to.user)};
  const std::string text = encode_attribute_answer(reply.name, readable_part(cib, reader, reply));
  (void)(to.as_response ? server_->respond(to.connection, to.request, text)
                        : server_->send_event(to.connection, text))
      .ok();
}

}  // namespace systole::crmd
