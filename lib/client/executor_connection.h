#pragma once

#include <functional>
#include <memory>
#include <string>

#include "lib/base/result.h"

namespace systole::daemon {
class EventLoop;
}

namespace systole::client {

/// What carries the messages between a controller and an executor: libqb on one node, TLS to a
/// remote one. Nothing here blocks for long.
class ExecutorConnection {
 public:
  /// Both may destroy the connection.
  struct Handlers {
    std::function<void(const std::string& text)> on_message;
    std::function<void()> on_end;
  };

  virtual ~ExecutorConnection() = default;

  /// Delivers messages, and once the end of the connection, through `loop`. Once, before send().
  virtual base::Result<void> attach(daemon::EventLoop& loop, Handlers handlers) = 0;
  virtual base::Result<void> send(const std::string& text) = 0;
};

/// To the executor of this node, which serves `endpoint`. Errors as of ipc::Client::connect().
base::Result<std::unique_ptr<ExecutorConnection>> connect_to_executor(const std::string& endpoint);

}  // namespace systole::client
