#include "agents/remote/remote_daemon.h"

#include <chrono>
#include <thread>
#include <utility>

#include "agents/remote/watchdog_check.h"
#include "lib/base/log.h"
#include "lib/daemon/own_node.h"

namespace systole::remoted {
namespace {

using base::EndCode;
using base::log;
using base::LogLevel;

constexpr std::chrono::seconds kStartPatience{3};
constexpr std::chrono::milliseconds kStartPause{50};
constexpr std::chrono::seconds kAnswerPatience{20};
/// Long enough for the cluster to fence the node that held the connection, and to connect again.
constexpr std::chrono::seconds kReturnPatience{60};

}  // namespace

base::Result<std::unique_ptr<RemoteDaemon>> RemoteDaemon::start(daemon::EventLoop& loop,
                                                                const DaemonOptions& options) {
  // A daemon that dies while it starts an agent leaves a child that holds its sockets and its lock
  // until it executes the keeper. Giving up then would get this node fenced.
  const auto deadline = std::chrono::steady_clock::now() + kStartPatience;
  for (;;) {
    auto started = try_start(loop, options);
    const bool in_use = !started && (started.error().code == base::Errc::kExists ||
                                     started.error().code == base::Errc::kIo);
    if (!in_use || std::chrono::steady_clock::now() > deadline) return started;
    log(LogLevel::kDebug, started.error().message, "; trying again");
    std::this_thread::sleep_for(kStartPause);
  }
}

base::Result<std::unique_ptr<RemoteDaemon>> RemoteDaemon::try_start(daemon::EventLoop& loop,
                                                                    DaemonOptions options) {
  const base::Result<std::string> boot = daemon::boot_identity();
  if (!boot) return boot.error();
  if (auto done = prepare_state_folder(options.executor.state_folder, *boot); !done) {
    return done.error();
  }
  std::unique_ptr<RemoteDaemon> self(new RemoteDaemon(loop, options));
  if (auto done = self->tools_.start(loop, options.endpoints); !done) return done.error();
  options.executor.transport = self->gateway_;
  options.executor.on_journal_failure = [&session = self->session_] { session.forget(); };
  auto started =
      executor::Executor::start(loop, std::move(options.executor), {.units = options.units});
  if (!started) return started.error();
  self->executor_ = std::move(*started);
  // The journal of a session has this set. Without it, the journal was emptied or was unreadable.
  if (!self->executor_->state().confirmation_expected) self->session_.forget();
  const auto port = self->gateway_->listener().listen(options.address, options.port);
  if (!port) return port.error();
  self->port_ = *port;
  return self;
}

RemoteDaemon::RemoteDaemon(daemon::EventLoop& loop, const DaemonOptions& options)
    : loop_(loop),
      on_end_(options.on_end),
      session_(options.executor.state_folder),
      gateway_(std::make_shared<Gateway>(loop, options.listener, session_, gateway_handlers())),
      tools_(*gateway_) {}

Gateway::Handlers RemoteDaemon::gateway_handlers() {
  Gateway::Handlers handlers;
  handlers.on_controller = [this](ConnectionId controller) {
    if (phase_ == Phase::kLeaving) request_shutdown(controller);
  };
  handlers.on_controller_gone = [this](ConnectionId controller) { on_controller_gone(controller); };
  handlers.on_proxy_message = [this](ConnectionId controller, xml::Element message) {
    on_proxy_message(controller, message);
  };
  handlers.on_watchdog_check = [this](std::string_view timeout) {
    const base::Result<void> checked = check_watchdog(timeout, sbd_timeout());
    if (checked) return;
    log(LogLevel::kCritical, "Exiting because ", checked.error().message);
    end(EndCode::kFatal);
  };
  handlers.is_durable = [this] { return executor_->journal_is_current(); };
  return handlers;
}

void RemoteDaemon::shut_down() {
  if (phase_ != Phase::kRunning) return;
  phase_ = Phase::kLeaving;
  if (const std::optional<ConnectionId> controller = gateway_->controller()) {
    request_shutdown(*controller);
  } else {
    end(EndCode::kOk);
  }
}

void RemoteDaemon::request_shutdown(ConnectionId controller) {
  log(LogLevel::kNotice, "Asking the cluster to move this node's resources before the shutdown");
  gateway_->broadcast({controller}, proxy_message("shutdown_req"));
  patience_ = loop_.call_after(kAnswerPatience, [this] {
    log(LogLevel::kWarning, "The cluster did not answer the shutdown request; exiting");
    end(EndCode::kOk);
  });
}

void RemoteDaemon::on_proxy_message(ConnectionId controller, xml::Element message) {
  const std::string_view operation = message.attribute_or("lrmd_ipc_op", "");
  if (operation == "shutdown_ack" && phase_ == Phase::kLeaving) {
    patience_.cancel();
  } else if (operation == "shutdown_nack" && phase_ == Phase::kLeaving) {
    log(LogLevel::kNotice, "This node is in maintenance mode; exiting with its resources running");
    end(EndCode::kOk);
  } else {
    tools_.on_message(controller, message);
  }
}

void RemoteDaemon::on_controller_gone(ConnectionId controller) {
  tools_.on_controller_gone(controller);
  if (phase_ != Phase::kLeaving || gateway_->controller()) return;
  if (executor_->state().actions.empty()) {
    end(EndCode::kOk);
    return;
  }
  // Operations remain, so the cluster has not finished. It would fence this node if it came back
  // and found no daemon.
  patience_ = loop_.call_after(kReturnPatience, [this] {
    log(LogLevel::kWarning, "The cluster did not reconnect to finish the shutdown; exiting");
    end(EndCode::kOk);
  });
}

void RemoteDaemon::end(EndCode code) {
  if (std::exchange(phase_, Phase::kEnding) == Phase::kEnding) return;
  patience_.cancel();
  executor_->end([this, code] { on_end_(code); });
}

}  // namespace systole::remoted
