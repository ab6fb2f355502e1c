#include "crmd/shell/remote/remote_connection.h"

#include <chrono>
#include <iterator>
#include <utility>
#include <variant>

#include "crmd/shell/adapters/agent_traits.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/daemon/threads.h"
#include "lib/remote/node_settings.h"

namespace systole::crmd {
namespace {

using base::log;
using base::LogLevel;

constexpr int kNotRunning = 7;
constexpr std::chrono::seconds kAttemptMax{3};
constexpr std::chrono::seconds kBetweenAttempts{1};
/// With operations under way nothing is planned: they must not wait long for a node that is gone.
constexpr std::chrono::seconds kPatience{12};

std::string parameter(const Operation& operation, std::string_view name) {
  for (const auto& [key, value] : operation.parameters) {
    if (key == name) return value;
  }
  return {};
}

/// Resources have `server`, the connections of guests `addr`.
remote::Address address_of(const Operation& operation) {
  remote::Address address;
  for (const std::string& host :
       {parameter(operation, "server"), parameter(operation, "addr"), operation.resource}) {
    if (address.host.empty()) address.host = host;
  }
  address.port = parameter(operation, "port");
  if (address.port.empty()) address.port = remote::node_port();
  return address;
}

base::Result<std::unique_ptr<remote::Client>> connect(remote::Address address) {
  base::Result<remote::SharedKey> key = remote::read_node_key();
  if (!key) return key.error();
  address.key = std::move(*key);
  auto client = remote::Client::connect(address, kAttemptMax);
  if (client) (*client)->expect_signs_of_life(kPatience);
  return client;
}

}  // namespace

RemoteConnection::RemoteConnection(daemon::EventLoop& loop, AgentCatalogue& agents,
                                   std::string node, Handlers handlers)
    : loop_(loop), agents_(agents), node_(std::move(node)), handlers_(std::move(handlers)) {}

void RemoteConnection::execute(const Operation& operation) {
  if (operation.task == "start" || operation.task == "migrate_from") {
    start(operation);
  } else if (operation.task == "monitor") {
    monitor(operation);
  } else if (operation.task == "stop") {
    stop();
    finish(operation, 0, OpStatus::kDone);
  } else if (operation.task == "migrate_to" || is_reload(operation.task)) {
    // What is connected stays so until it is stopped: the node that takes over connects beside us.
    finish(operation, 0, OpStatus::kDone);
  } else {
    finish(operation, 3, OpStatus::kDone, "a connection cannot do that");
  }
}

void RemoteConnection::cancel(const std::string& key) {
  const auto ended = monitors_.extract(key);
  if (ended && !ended.mapped().told) finish(ended.mapped().operation, 0, OpStatus::kCancelled);
}

void RemoteConnection::cancel_all() {
  while (!monitors_.empty()) cancel(monitors_.begin()->first);
}

void RemoteConnection::start(const Operation& operation) {
  if (up_) hang_up();
  start_.emplace(Start{operation, address_of(operation), "it does not answer",
                       loop_.call_after(operation.timeout, [this] { give_up(); })});
  dial();
}

void RemoteConnection::dial() {
  retry_.cancel();
  ++attempt_;
  connect_in_background(start_->address,
                        [this](base::Result<std::unique_ptr<remote::Client>> client) {
                          on_dialled(std::move(client));
                        });
}

/// `done` is not called after a hang-up or a new attempt.
void RemoteConnection::connect_in_background(const remote::Address& address,
                                             const ResumableConnection::Dialled& done) {
  const std::weak_ptr<bool> alive = alive_;
  const auto started = daemon::try_to_start_thread([this] {
    if (!dialler_) dialler_ = std::make_unique<Worker>();
  });
  if (!started) {
    loop_.post([this, alive, done, attempt = attempt_, error = started.error()] {
      if (!alive.expired() && attempt == attempt_) done(error);
    });
    return;
  }
  dialler_->submit([this, alive, address, done, attempt = attempt_] {
    auto client = std::make_shared<base::Result<std::unique_ptr<remote::Client>>>(connect(address));
    loop_.post([this, alive, attempt, client, done] {
      if (!alive.expired() && attempt == attempt_) done(std::move(*client));
    });
  });
}

void RemoteConnection::on_dialled(base::Result<std::unique_ptr<remote::Client>> client) {
  if (!client) {
    try_again(client.error().message);
    return;
  }
  const std::uint64_t attempt = attempt_;
  RemoteProxies::Handlers handlers{
      .send =
          [this, attempt](xml::Document message) {
            if (attempt == attempt_) executor_->forward(std::move(message));
          },
      .on_shutdown = [this] { handlers_.deliver(event::ShutdownRequested{node_}); },
      .in_maintenance = [this] { return handlers_.in_maintenance(node_); }};
  clients_ = std::make_shared<RemoteProxies>(loop_, node_, std::move(handlers));
  executor_ = std::make_shared<ExecutorAdapter>(
      loop_, ExecutorPlace{node_, node_, true}, agents_,
      [this, attempt](Event event) {
        if (attempt == attempt_) on_event(std::move(event));
      },
      [clients = clients_](xml::Element message) { clients->on_message(message); });
  ResumableConnection::Options resumption{
      .node = node_,
      .dial =
          [this, attempt, address = start_->address](const ResumableConnection::Dialled& done) {
            if (attempt == attempt_) connect_in_background(address, done);
          },
      .on_interrupted = [clients = clients_] { clients->close(); }};
  executor_->adopt(
      std::make_unique<ResumableConnection>(std::move(*client), std::move(resumption)));
}

void RemoteConnection::try_again(const std::string& why) {
  hang_up();
  start_->last_failure = why;
  retry_ = loop_.call_after(kBetweenAttempts, [this] { dial(); });
}

void RemoteConnection::give_up() {
  const Start start = std::move(*std::exchange(start_, std::nullopt));
  hang_up();
  finish(start.operation, 1, OpStatus::kTimeout,
         base::cat("timed out connecting to the remote node: ", start.last_failure));
}

void RemoteConnection::on_event(Event event) {
  if (std::holds_alternative<event::ExecutorLost>(event)) {
    if (start_) {
      try_again("the remote node ended the connection");
    } else {
      lose("the connection to the remote node was lost");
    }
    return;
  }
  const bool connected = std::holds_alternative<event::ExecutorConnected>(event);
  if (connected) up_ = true;
  handlers_.deliver(std::move(event));
  if (!connected || !start_) return;
  log(LogLevel::kNotice, "Connected to remote node ", node_, " at ", start_->address.host);
  begun_by_ = std::exchange(start_, std::nullopt)->operation;
  finish(*begun_by_, 0, OpStatus::kDone);
}

void RemoteConnection::hang_up() {
  ++attempt_;
  retry_.cancel();
  // It may be what is calling.
  loop_.post([gone = std::exchange(executor_, nullptr)] {});
  if (clients_) clients_->close();
  clients_ = nullptr;
  if (std::exchange(up_, false)) handlers_.deliver(event::ExecutorLost{node_});
}

void RemoteConnection::stop() {
  if (start_) {
    const Operation begun = std::exchange(start_, std::nullopt)->operation;
    finish(begun, 1, OpStatus::kError, "stopped before there was a connection");
  }
  hang_up();
  begun_by_.reset();
  monitors_.clear();
}

/// Whoever asked for monitors is told by them; else there is news all the same.
void RemoteConnection::lose(const std::string& why) {
  hang_up();
  log(LogLevel::kError, "Remote node ", node_, ": ", why);
  const std::map<std::string, Monitor> monitors = std::exchange(monitors_, {});
  for (const auto& [key, each] : monitors) {
    finish(each.operation, 1, OpStatus::kError, why);
  }
  if (!monitors.empty() || !begun_by_) return;
  Operation unasked = *begun_by_;
  unasked.task = "asyncmon";
  unasked.key = operation_key(unasked.resource, unasked.task, Milliseconds::zero());
  finish(unasked, 1, OpStatus::kError, why);
}

void RemoteConnection::monitor(const Operation& operation) {
  if (!up_) {
    finish(operation, kNotRunning, OpStatus::kDone);
  } else if (operation.interval == Milliseconds::zero()) {
    finish(operation, 0, OpStatus::kDone);
  } else {
    Monitor& monitor = monitors_[operation.key];
    monitor.operation = operation;
    // One that is ordered again, with other parameters, is waited for like a new one.
    monitor.told = false;
    check(operation.key);
  }
}

void RemoteConnection::check(const std::string& key) {
  Monitor& monitor = monitors_.at(key);
  monitor.overdue = loop_.call_after(monitor.operation.timeout,
                                     [this] { lose("the remote node does not answer"); });
  executor_->poke([this, key, attempt = attempt_](const base::Result<void>& answer) {
    if (attempt == attempt_ && answer) on_alive(key);
  });
}

void RemoteConnection::on_alive(const std::string& key) {
  const auto found = monitors_.find(key);
  if (found == monitors_.end()) return;
  Monitor& monitor = found->second;
  monitor.overdue.cancel();
  monitor.next = loop_.call_after(monitor.operation.interval, [this, key] { check(key); });
  if (!std::exchange(monitor.told, true)) finish(monitor.operation, 0, OpStatus::kDone);
}

void RemoteConnection::finish(const Operation& operation, int rc, OpStatus status,
                              std::string reason) {
  OperationResult result;
  result.operation = operation;
  result.rc = rc;
  result.status = status;
  result.reason = std::move(reason);
  handlers_.on_result(std::move(result));
}

}  // namespace systole::crmd
