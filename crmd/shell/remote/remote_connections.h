#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "crmd/shell/adapters/agent_catalogue.h"
#include "crmd/shell/adapters/executor_adapter.h"
#include "crmd/shell/adapters/result_queue.h"
#include "crmd/shell/remote/remote_connection.h"

namespace systole::crmd {

/// The connections to remote nodes. They are resources (ocf:pacemaker:remote), whose operations
/// this does in the place of an agent.
class RemoteConnections {
 public:
  /// `loop` and `agents` outlive this.
  RemoteConnections(daemon::EventLoop& loop, AgentCatalogue& agents,
                    ExecutorAdapter::Deliver deliver,
                    RemoteConnection::InMaintenance in_maintenance);

  /// Does an operation of a connection.
  void execute(const Operation& operation);
  /// False: the resource is no connection.
  bool cancel(const effect::CancelOperation& request);
  /// Ends what recurs of a connection, which stays. False: the resource is none.
  bool forget(const std::string& resource);
  /// The resource is no connection any more: its name was given to another one.
  void release(const std::string& resource);

  /// The executor behind a connection; null where there is none.
  ExecutorAdapter* executor(const std::string& node);

 private:
  daemon::EventLoop& loop_;
  AgentCatalogue& agents_;
  ExecutorAdapter::Deliver deliver_;
  RemoteConnection::InMaintenance in_maintenance_;
  ResultQueue results_;
  int calls_ = 0;
  std::map<std::string, std::unique_ptr<RemoteConnection>> connections_;  ///< by resource
};

}  // namespace systole::crmd
