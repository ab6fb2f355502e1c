#include "crmd/shell/remote/remote_proxies.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "crmd/shell/remote/proxied_request.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/client/executor_message.h"
#include "lib/daemon/threads.h"
#include "lib/ipc/frame.h"

namespace systole::crmd {
namespace {

using base::log;
using base::LogLevel;

/// What pacemaker-remoted serves on its node in the cluster's name.
constexpr std::array<std::string_view, 7> kServices = {"cib_ro", "cib_rw",     "cib_shm",   "attrd",
                                                       "crmd",   "stonith-ng", "pacemakerd"};
constexpr std::size_t kClientsMax = 200;

}  // namespace

bool is_in_maintenance(xml::Element cib, const std::string& node) {
  const xml::Element status = cib.first_child("status");
  const xml::Element state = status ? status.first_child("node_state", node) : status;
  return state && state.attribute("node_in_maintenance") == "1";
}

void RemoteProxies::on_message(xml::Element message) {
  const std::string id(message.attribute_or("lrmd_ipc_session", ""));
  const std::string_view what = message.attribute_or("lrmd_ipc_op", "");
  if (what == "new") {
    open(id, std::string(message.attribute_or("lrmd_ipc_server", "")));
    return;
  }
  if (what == "shutdown_req") {
    shut_down();
    return;
  }
  const auto client = clients_.find(id);
  if (client == clients_.end()) return;
  if (what == "request") {
    pass_on(client->second, message);
  } else if (what == "destroy") {
    client->second.session->end();
  }
}

/// Its daemon waits for the answer, and then until the connection is ended, which is when the
/// cluster has stopped its services. That of Pacemaker 2.1.5 waits for neither: its node is lost.
void RemoteProxies::shut_down() {
  // In maintenance mode no service is stopped, so the daemon would wait without end.
  const bool declined = handlers_.in_maintenance && handlers_.in_maintenance();
  log(LogLevel::kNotice, "Remote node ", node_, " wants to leave",
      declined ? "; it is in maintenance mode, so its resources keep running" : "");
  xml::Document answer = xml::Document::create(client::executor_wire::kProxy);
  answer.root().set_attribute("lrmd_ipc_op", declined ? "shutdown_nack" : "shutdown_ack");
  handlers_.send(std::move(answer));
  if (!declined) handlers_.on_shutdown();
}

void RemoteProxies::open(const std::string& id, const std::string& service) {
  const bool known = std::find(kServices.begin(), kServices.end(), service) != kServices.end();
  if (!known || clients_.contains(id) || clients_.size() >= kClientsMax) {
    log(LogLevel::kWarning, "A client on ", node_, " is not connected to '", service, "'");
    tell(id, "destroy", {});
    return;
  }
  ProxySession::Handlers handlers{
      .on_response = [self = shared_from_this(), id](
                         std::int32_t request,
                         const std::string& text) { self->tell(id, "response", text, request); },
      .on_event = [self = shared_from_this(),
                   id](const std::string& text) { self->tell(id, "event", text); },
      .on_end = [self = shared_from_this(), id] { self->on_end(id); }};
  const auto started = daemon::try_to_start_thread([&] {
    auto session = std::make_unique<ProxySession>(loop_, service, std::move(handlers));
    clients_[id] = {service, std::move(session)};
  });
  if (started) return;
  log(LogLevel::kWarning, "Cannot serve a client on ", node_, ": ", started.error().message);
  tell(id, "destroy", {});
}

void RemoteProxies::close() {
  for (const auto& [id, client] : clients_) client.session->end();
}

void RemoteProxies::on_end(const std::string& id) {
  tell(id, "destroy", {});
  // It is what is calling.
  loop_.post([session = std::shared_ptr<ProxySession>(std::move(clients_.at(id).session))] {});
  clients_.erase(id);
}

void RemoteProxies::pass_on(Client& client, xml::Element message) {
  const xml::Element wrapped = message.first_child("lrmd_ipc_msg");
  if (!wrapped || !wrapped.first_child()) return;
  const auto text = adapt({.service = client.service,
                           .node = node_,
                           .user = std::string(message.attribute_or("lrmd_ipc_user", "")),
                           .message = wrapped.first_child()});
  if (!text) {
    log(LogLevel::kWarning, "Refused what a client on ", node_, " asked of ", client.service, ": ",
        text.error().message);
    client.session->end();
    return;
  }
  const auto request =
      base::parse_integer<std::int32_t>(message.attribute_or("lrmd_ipc_msg_id", "")).value_or(0);
  const auto flags =
      base::parse_integer<std::uint32_t>(message.attribute_or("lrmd_ipc_msg_flags", ""))
          .value_or(0);
  client.session->request(request, (flags & ipc::kExpectsResponse) != 0, *text);
}

void RemoteProxies::tell(const std::string& id, const char* what, const std::string& text,
                         std::int32_t request) {
  xml::Document message = xml::Document::create(client::executor_wire::kProxy);
  message.root().set_attribute("lrmd_ipc_op", what);
  message.root().set_attribute("lrmd_ipc_session", id);
  if (request != 0) message.root().set_attribute("lrmd_ipc_msg_id", request);
  if (!text.empty()) {
    const auto inner = xml::Document::parse(text);
    if (!inner) return;
    message.root().append("lrmd_ipc_msg").append_copy(inner->root());
  }
  handlers_.send(std::move(message));
}

}  // namespace systole::crmd
