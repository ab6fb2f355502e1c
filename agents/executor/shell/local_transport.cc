#include <cerrno>
#include <utility>

#include "agents/executor/shell/transport.h"
#include "lib/base/strings.h"

namespace systole::executor {
namespace {

class LocalTransport final : public Transport {
 public:
  LocalTransport(daemon::EventLoop& loop, std::string name) : loop_(loop), name_(std::move(name)) {}

  base::Result<void> start(ipc::Server::Handlers handlers) override {
    base::Result<std::unique_ptr<ipc::Server>> server =
        ipc::Server::start(loop_, name_, std::move(handlers));
    if (!server) return server.error();
    server_ = std::move(*server);
    return {};
  }

  Admission admit(const ipc::Peer& peer, xml::Element command) override {
    if (base::parse_bool(command.attribute_or("lrmd_is_ipc_provider", "false")).value_or(false)) {
      return {.rc = -EPROTONOSUPPORT};
    }
    // Only a client that may run operations may hold back their results.
    return {.confirms = peer.privileged && command.attribute("systole_answers") == "event"};
  }

  base::Result<void> respond(ipc::ConnectionId connection, std::int32_t request,
                             const xml::Document& reply) override {
    return server_->respond(connection, request, reply.compact());
  }

  base::Result<void> send_event(ipc::ConnectionId connection, const xml::Document& event) override {
    return server_->send_event(connection, event.compact());
  }

  void broadcast(const std::vector<ipc::ConnectionId>& connections,
                 const xml::Document& event) override {
    server_->broadcast(connections, event.compact());
  }

 private:
  daemon::EventLoop& loop_;
  std::string name_;
  std::unique_ptr<ipc::Server> server_;
};

}  // namespace

std::shared_ptr<Transport> local_transport(daemon::EventLoop& loop, std::string name) {
  return std::make_shared<LocalTransport>(loop, std::move(name));
}

}  // namespace systole::executor
