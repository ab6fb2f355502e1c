#include "agents/remote/tool_proxy.h"

#include <cstddef>
#include <cstdint>
#include <utility>

#include "lib/base/strings.h"
#include "lib/client/executor_message.h"
#include "lib/xml/write.h"

namespace systole::remoted {
namespace {

/// Half of what the connection carries. A tool that went beyond the connection's own limits would
/// break it, and the cluster would fence this node.
constexpr std::size_t kToolBytesMax = std::size_t{32} << 20;

}  // namespace

xml::Document proxy_message(std::string_view operation) {
  xml::Document message = xml::Document::create(client::executor_wire::kProxy);
  message.root().set_attribute("lrmd_ipc_op", operation);
  // Pacemaker's controller recognizes these messages by this attribute, so all must have it.
  message.root().set_attribute("lrmd_ipc_session", "0");
  return message;
}

base::Result<void> ToolProxy::start(daemon::EventLoop& loop,
                                    const std::vector<std::string>& endpoints) {
  for (const std::string& endpoint : endpoints) {
    base::Result<std::unique_ptr<ipc::Server>> server = ipc::Server::start(
        loop, endpoint,
        {.on_connect = [this, index = servers_.size()](
                           const ipc::Peer& peer) { on_connect(*servers_[index], peer); },
         .on_request = [this](const ipc::Peer& peer,
                              const ipc::Message& message) { on_request(peer, message); },
         .on_disconnect = [this](const ipc::Peer& peer) { on_disconnect(peer); }});
    if (!server) return server.error();
    servers_.push_back(std::move(*server));
  }
  return {};
}

void ToolProxy::on_connect(ipc::Server& server, const ipc::Peer& peer) {
  const std::optional<ConnectionId> controller = gateway_.controller();
  if (!controller) {
    server.disconnect(peer.connection, "this node is not connected to the cluster");
    return;
  }
  const Tool& tool = tools_[peer.uuid] = {&server, peer.connection, *controller};
  const xml::Document message = proxy_message("new");
  message.root().set_attribute("lrmd_ipc_server", server.name());
  send(peer, tool, message);
}

void ToolProxy::on_request(const ipc::Peer& peer, const ipc::Message& message) {
  const auto found = tools_.find(peer.uuid);
  if (found == tools_.end()) return;
  const Tool& tool = found->second;
  // The envelope adds two levels.
  const base::Result<xml::Document> request = xml::Document::parse(
      message.text, {.max_bytes = kToolBytesMax, .max_depth = xml::Limits().max_depth - 2});
  if (!request) {
    tool.server->disconnect(tool.connection, request.error().message);
    return;
  }
  const xml::Document envelope = proxy_message("request");
  xml::Element root = envelope.root();
  root.set_attribute("lrmd_ipc_client", base::cat(peer.pid));
  root.set_attribute("lrmd_ipc_user", peer.user);
  root.set_attribute("lrmd_ipc_msg_id", message.id);
  root.set_attribute("lrmd_ipc_msg_flags", ipc::kProxied | (message.flags & ipc::kExpectsResponse));
  root.append("lrmd_ipc_msg").append_copy(request->root());
  if (gateway_.listener().backlog(tool.controller) + envelope.compact().size() > kToolBytesMax) {
    tool.server->disconnect(tool.connection, "too much data waits to be sent to the cluster");
    return;
  }
  send(peer, tool, envelope);
}

void ToolProxy::on_disconnect(const ipc::Peer& peer) {
  const auto gone = tools_.extract(peer.uuid);
  if (!gone.empty()) send(peer, gone.mapped(), proxy_message("destroy"));
}

void ToolProxy::send(const ipc::Peer& peer, const Tool& tool, const xml::Document& message) {
  message.root().set_attribute("lrmd_ipc_session", peer.uuid);
  gateway_.broadcast({tool.controller}, message);
}

void ToolProxy::on_message(ConnectionId controller, xml::Element message) {
  const auto found = tools_.find(std::string(message.attribute_or("lrmd_ipc_session", "")));
  if (found == tools_.end() || found->second.controller != controller) return;
  const Tool tool = found->second;
  const std::string_view operation = message.attribute_or("lrmd_ipc_op", "");
  if (operation == "destroy") {
    tools_.erase(found);
    tool.server->disconnect(tool.connection, "the cluster has closed its connection");
    return;
  }
  const xml::Element envelope = message.first_child("lrmd_ipc_msg");
  if (!envelope || !envelope.first_child()) return;
  const std::string text = xml::to_string(envelope.first_child());
  base::Result<void> sent;
  if (operation == "response") {
    const auto id = base::parse_integer<std::int32_t>(message.attribute_or("lrmd_ipc_msg_id", ""));
    sent = tool.server->respond(tool.connection, id.value_or(0), text);
  } else if (operation == "event") {
    sent = tool.server->send_event(tool.connection, text);
  }
  // The tool would wait for it until its timeout.
  if (!sent && sent.error().code == base::Errc::kTooLarge) {
    tool.server->disconnect(tool.connection, sent.error().message);
  }
}

void ToolProxy::on_controller_gone(ConnectionId controller) {
  std::vector<Tool> orphans;
  for (const auto& [name, tool] : tools_) {
    if (tool.controller == controller) orphans.push_back(tool);
  }
  for (const Tool& tool : orphans) {
    tool.server->disconnect(tool.connection, "the connection to the cluster has ended");
  }
}

}  // namespace systole::remoted
