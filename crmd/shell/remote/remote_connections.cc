#include "crmd/shell/remote/remote_connections.h"

#include <chrono>
#include <utility>

namespace systole::crmd {
namespace {

std::int64_t seconds_since_epoch() {
  return std::chrono::duration_cast<std::chrono::seconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace

RemoteConnections::RemoteConnections(daemon::EventLoop& loop, AgentCatalogue& agents,
                                     ExecutorAdapter::Deliver deliver,
                                     RemoteConnection::InMaintenance in_maintenance)
    : loop_(loop),
      agents_(agents),
      deliver_(std::move(deliver)),
      in_maintenance_(std::move(in_maintenance)),
      results_(
          loop,
          [this](const ocf::AgentName& agent, AgentCatalogue::Known known) {
            agents_.when_known(agent, std::move(known));
          },
          [this](event::OperationFinished finished) { deliver_(std::move(finished)); }) {}

void RemoteConnections::execute(const Operation& operation) {
  std::unique_ptr<RemoteConnection>& connection = connections_[operation.resource];
  if (!connection) {
    connection = std::make_unique<RemoteConnection>(
        loop_, agents_, operation.resource,
        RemoteConnection::Handlers{.on_result =
                                       [this](OperationResult result) {
                                         result.call_id = ++calls_;
                                         result.last_run = seconds_since_epoch();
                                         result.last_rc_change = result.last_run;
                                         results_.push({.receipt = 0, .result = std::move(result)});
                                       },
                                   .deliver = deliver_,
                                   .in_maintenance = in_maintenance_});
  }
  connection->execute(operation);
}

bool RemoteConnections::cancel(const effect::CancelOperation& request) {
  const auto found = connections_.find(request.resource);
  if (found == connections_.end()) return false;
  found->second->cancel(request.key);
  deliver_(cancelled(request));
  return true;
}

bool RemoteConnections::forget(const std::string& resource) {
  const auto found = connections_.find(resource);
  if (found == connections_.end()) return false;
  found->second->cancel_all();
  return true;
}

void RemoteConnections::release(const std::string& resource) {
  const auto found = connections_.find(resource);
  if (found == connections_.end()) return;
  // It may be what is calling.
  loop_.post([gone = std::shared_ptr<RemoteConnection>(std::move(found->second))] {});
  connections_.erase(found);
}

ExecutorAdapter* RemoteConnections::executor(const std::string& node) {
  const auto found = connections_.find(node);
  return found == connections_.end() ? nullptr : found->second->executor();
}

}  // namespace systole::crmd
