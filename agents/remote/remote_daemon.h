#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agents/executor/shell/executor.h"
#include "agents/remote/gateway.h"
#include "agents/remote/session_store.h"
#include "agents/remote/tool_proxy.h"
#include "lib/base/end_code.h"
#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"

namespace systole::remoted {

struct DaemonOptions {
  std::string address{};  ///< empty for all
  std::uint16_t port = 0;
  ListenerOptions listener{};
  /// The IPC endpoints that are passed through to the cluster.
  std::vector<std::string> endpoints{};
  executor::ExecutorOptions executor{};
  executor::UnitManager* units = nullptr;
  /// Called once, when the process is to exit.
  std::function<void(base::EndCode)> on_end{};
};

/// The daemon of a remote node: joins the executor with the gateway and the tools' proxy, and
/// sequences the shutdown.
class RemoteDaemon {
 public:
  /// Continues what an earlier process of this boot left in the state folder, and listens. kExists
  /// if another daemon or a cluster node's daemons run here, kVersion for files of a newer release.
  static base::Result<std::unique_ptr<RemoteDaemon>> start(daemon::EventLoop& loop,
                                                           const DaemonOptions& options);

  std::uint16_t port() const { return port_; }

  /// Asks the cluster to move this node's resources away, and ends when it has disconnected. Ends
  /// at once if no cluster is connected or the cluster declines, as it does in maintenance mode.
  void shut_down();

 private:
  enum class Phase { kRunning, kLeaving, kEnding };

  RemoteDaemon(daemon::EventLoop& loop, const DaemonOptions& options);

  static base::Result<std::unique_ptr<RemoteDaemon>> try_start(daemon::EventLoop& loop,
                                                               DaemonOptions options);
  Gateway::Handlers gateway_handlers();
  void on_controller_gone(ConnectionId controller);
  void on_proxy_message(ConnectionId controller, xml::Element message);
  void request_shutdown(ConnectionId controller);
  void end(base::EndCode code);

  daemon::EventLoop& loop_;
  std::function<void(base::EndCode)> on_end_;
  Phase phase_ = Phase::kRunning;
  std::uint16_t port_ = 0;
  daemon::Timer patience_;  ///< while leaving: for the cluster's answer, or for its return
  SessionStore session_;
  std::shared_ptr<Gateway> gateway_;
  ToolProxy tools_;
  std::unique_ptr<executor::Executor> executor_;
};

}  // namespace systole::remoted
