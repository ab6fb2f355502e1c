#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "crmd/core/wire/event.h"
#include "crmd/core/wire/operation.h"
#include "crmd/shell/adapters/agent_catalogue.h"
#include "crmd/shell/adapters/executor_adapter.h"
#include "crmd/shell/remote/remote_proxies.h"
#include "crmd/shell/remote/resumable_connection.h"
#include "crmd/shell/worker.h"
#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"
#include "lib/remote/client.h"

namespace systole::crmd {

/// The connection to one remote node, by the operations of its resource: `start` makes it,
/// `monitor` asks the executor behind it for a sign of life, `stop` ends it.
///
/// A node that does not answer yet is tried again as long as the start may take. A connection that
/// is lost and cannot be resumed (resumable_connection.h) stays lost: the failed monitor says so,
/// and the cluster decides what has to be done first.
class RemoteConnection {
 public:
  using InMaintenance = std::function<bool(const std::string& node)>;

  /// Takes results, and what the executor tells.
  struct Handlers {
    std::function<void(OperationResult)> on_result;
    ExecutorAdapter::Deliver deliver;
    InMaintenance in_maintenance;
  };

  /// `loop` and `agents` outlive this.
  RemoteConnection(daemon::EventLoop& loop, AgentCatalogue& agents, std::string node,
                   Handlers handlers);

  void execute(const Operation& operation);
  /// Ends a recurring monitor. One that has had no result yet gets that of a cancelled one.
  void cancel(const std::string& key);
  void cancel_all();

  /// Null unless connected.
  ExecutorAdapter* executor() { return up_ ? executor_.get() : nullptr; }

 private:
  struct Start {
    Operation operation;
    remote::Address address;
    std::string last_failure;  ///< why there is no connection yet
    daemon::Timer overdue;
  };
  struct Monitor {
    Operation operation;
    daemon::Timer next;
    daemon::Timer overdue;
    bool told = false;  ///< a success, after which only a failure is news
  };

  void start(const Operation& operation);
  void dial();
  void connect_in_background(const remote::Address& address,
                             const ResumableConnection::Dialled& done);
  void on_dialled(base::Result<std::unique_ptr<remote::Client>> client);
  void on_event(Event event);
  void try_again(const std::string& why);
  void give_up();
  void hang_up();
  void lose(const std::string& why);
  void stop();
  void monitor(const Operation& operation);
  void check(const std::string& key);
  void on_alive(const std::string& key);
  void finish(const Operation& operation, int rc, OpStatus status, std::string reason = {});

  daemon::EventLoop& loop_;
  AgentCatalogue& agents_;
  std::string node_;
  Handlers handlers_;
  std::optional<Start> start_;
  std::optional<Operation> begun_by_;  ///< what made the connection
  std::map<std::string, Monitor> monitors_;
  std::shared_ptr<ExecutorAdapter> executor_;
  std::shared_ptr<RemoteProxies> clients_;
  bool up_ = false;
  std::uint64_t attempt_ = 0;  ///< what an earlier one brings is not wanted any more
  daemon::Timer retry_;
  std::unique_ptr<Worker> dialler_;  ///< names are looked up, which may take long
  /// Tells callbacks on the loop whether this object still is.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace systole::crmd
