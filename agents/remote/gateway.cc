#include "agents/remote/gateway.h"

#include <cerrno>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/client/executor_message.h"
#include "lib/remote/node_settings.h"

namespace systole::remoted {
namespace {

namespace wire = client::executor_wire;

constexpr const char* kMessageType = "lrmd_remote_msg_type";

bool provides_ipc(xml::Element registration) {
  return base::parse_bool(registration.attribute_or("lrmd_is_ipc_provider", "")).value_or(false);
}

std::string_view watchdog_timeout_of(xml::Element check) {
  const xml::Element data = check.first_child(wire::kCallData);
  const xml::Element setting = data ? data.first_child() : data;
  return setting ? setting.attribute_or("lrmd_watchdog", "") : std::string_view();
}

}  // namespace

Gateway::Gateway(daemon::EventLoop& loop, ListenerOptions options, SessionStore& session,
                 Handlers handlers)
    : session_(session),
      handlers_(std::move(handlers)),
      listener_(
          loop, std::move(options),
          {.on_connect = [this](ConnectionId id, const std::string& host) { on_connect(id, host); },
           .on_message = [this](ConnectionId id, const std::string& text) { on_message(id, text); },
           .on_disconnect = [this](ConnectionId id) { on_disconnect(id); }}) {}

std::optional<ConnectionId> Gateway::controller() const {
  if (controllers_.empty()) return std::nullopt;
  return controllers_.back();
}

base::Result<void> Gateway::start(ipc::Server::Handlers handlers) {
  endpoint_ = std::move(handlers);
  return {};
}

void Gateway::on_connect(ConnectionId id, const std::string& host) {
  Client& client = clients_[id];
  client.host = host;
  client.peer.connection = id;
  client.peer.uuid = base::cat("remote-", id.value());
  client.peer.privileged = true;
  endpoint_.on_connect(client.peer);
}

void Gateway::on_disconnect(ConnectionId id) {
  const auto gone = clients_.extract(id);
  endpoint_.on_disconnect(gone.mapped().peer);
  if (std::erase(controllers_, id) > 0) handlers_.on_controller_gone(id);
}

void Gateway::on_message(ConnectionId id, const std::string& text) {
  const base::Result<xml::Document> document = xml::Document::parse(text);
  if (!document) {
    listener_.drop(id, base::cat("invalid XML: ", document.error().message));
    return;
  }
  const xml::Element command = document->root();
  const auto number = base::parse_integer<std::int32_t>(command.attribute_or(wire::kRemoteId, ""));
  if (!number) {
    listener_.drop(id, "a request has no number");
    return;
  }
  Client& client = clients_.at(id);
  const std::string_view op = command.attribute_or("lrmd_op", "");
  if (client.registered == (op == wire::kOpRegister)) {
    listener_.drop(id, "the first request, and no other, must be a registration");
  } else if (op == wire::kOpRegister) {
    on_registration(client, command, {.id = *number, .flags = ipc::kExpectsResponse, .text = text});
  } else if (op == wire::kOpForward) {
    // Pacemaker's controller counts the replies to these, though it does not wait for them.
    const xml::Document reply = xml::Document::create(wire::kReply);
    reply.root().set_attribute("lrmd_rc", 0);
    (void)respond(id, *number, reply);
    handlers_.on_proxy_message(id, command);
  } else if (op == wire::kOpCheck) {
    handlers_.on_watchdog_check(watchdog_timeout_of(command));
  } else {
    endpoint_.on_request(client.peer,
                         {.id = *number, .flags = ipc::kExpectsResponse, .text = text});
  }
}

void Gateway::on_registration(Client& client, xml::Element command, ipc::Message message) {
  const ConnectionId id = client.peer.connection;
  endpoint_.on_request(client.peer, std::move(message));
  if (!client.registered) {
    listener_.drop(id, "its protocol version or its session is unknown");
  } else if (provides_ipc(command)) {
    controllers_.push_back(id);
    handlers_.on_controller(id);
  }
}

executor::Admission Gateway::admit(const ipc::Peer& peer, xml::Element command) {
  Client& client = clients_.at(peer.connection);
  const std::string_view wanted = command.attribute_or(remote::kSessionAttribute, "");
  if (!wanted.empty() && wanted != remote::kNewSession) return resume(client, wanted);
  base::log(base::LogLevel::kNotice, "Accepted a connection from ", client.host);
  client.registered = true;
  if (!provides_ipc(command)) return {};
  // The cluster recovers the operations of an earlier connection by itself, as it must with
  // Pacemaker's daemon. Their results would reach the new controller late, or twice.
  if (!wanted.empty() && handlers_.is_durable()) {
    session_.begin();
  } else {
    session_.forget();
  }
  client.session = session_.name();
  return {.confirms = !client.session.empty(), .takes_over = true};
}

executor::Admission Gateway::resume(Client& client, std::string_view session) {
  if (session != session_.name()) return {.rc = -ESTALE};
  // The controller sends its unanswered requests again, so they must not also arrive the old way.
  for (const auto& [id, other] : clients_) {
    if (other.session == session) listener_.drop(id, "a new connection has resumed its session");
  }
  base::log(base::LogLevel::kNotice, "The controller at ", client.host, " has resumed its session");
  client.registered = true;
  client.session = session;
  return {.confirms = true};
}

base::Result<void> Gateway::respond(ConnectionId connection, std::int32_t request,
                                    const xml::Document& reply) {
  xml::Element root = reply.root();
  root.set_attribute(wire::kRemoteId, request);
  root.set_attribute(kMessageType, "reply");
  if (root.attribute("lrmd_op") == wire::kOpRegister) {
    const std::string& session = clients_.at(connection).session;
    if (!session.empty()) root.set_attribute(remote::kSessionAttribute, session);
  }
  listener_.send(connection, reply.compact());
  return {};
}

base::Result<void> Gateway::send_event(ConnectionId connection, const xml::Document& event) {
  broadcast({connection}, event);
  return {};
}

void Gateway::broadcast(const std::vector<ConnectionId>& connections, const xml::Document& event) {
  event.root().set_attribute(wire::kRemoteId, 0);
  event.root().set_attribute(kMessageType, "notify");
  const std::string text = event.compact();
  for (const ConnectionId connection : connections) listener_.send(connection, text);
}

}  // namespace systole::remoted
