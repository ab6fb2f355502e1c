#include "tests/simulation/remote_link.h"

#include <utility>

namespace systole::simulation {

namespace event = crmd::event;
using crmd::Operation;
using crmd::OpStatus;

namespace {
constexpr std::chrono::seconds kBetweenAttempts{1};
// Exit codes of the OCF resource agent API.
constexpr int kOk = 0;
constexpr int kGenericError = 1;
constexpr int kNotRunning = 7;
}  // namespace

RemoteLink::~RemoteLink() {
  if (session_) machine_.disconnect(*session_);
}

void RemoteLink::execute(const Operation& operation) {
  if (operation.task == "start" || operation.task == "migrate_from") {
    if (is_up()) hang_up();
    starting_ = operation;
    dial(operation, operation.timeout);
  } else if (operation.task == "stop") {
    stop(operation);
  } else if (operation.task != "monitor") {
    finish(operation, kOk, OpStatus::kDone);
  } else if (!is_up()) {
    finish(operation, kNotRunning, OpStatus::kDone);
  } else {
    if (crmd::is_recurring(operation)) monitors_[operation.key] = operation;
    finish(operation, kOk, OpStatus::kDone);
  }
}

void RemoteLink::cancel(const crmd::effect::CancelOperation& order) {
  monitors_.erase(order.key);
  Operation operation;
  operation.transition_key = order.transition_key;
  operation.key = order.key;
  operation.resource = order.resource;
  operation.task = order.task;
  operation.interval = order.interval;
  finish(operation, kOk, OpStatus::kCancelled);
}

void RemoteLink::dial(const Operation& start, Microseconds left) {
  process_.later(std::chrono::milliseconds(5), [this, start, left, attempt = ++attempt_] {
    if (attempt != attempt_) return;
    session_ = machine_.connect({.on_result =
                                     [this, attempt](const event::OperationFinished& finished) {
                                       process_.later(Microseconds(200), [this, attempt, finished] {
                                         if (attempt == attempt_ && !starting_)
                                           process_.deliver(finished);
                                       });
                                     },
                                 .on_lost =
                                     [this, attempt, alive = std::weak_ptr<bool>(alive_)] {
                                       if (!alive.expired() && attempt == attempt_) lose();
                                     }});
    if (session_) {
      greet(start);
    } else if (left > kBetweenAttempts) {
      process_.later(kBetweenAttempts, [this, start, left, attempt] {
        if (attempt == attempt_) dial(start, left - kBetweenAttempts);
      });
    } else {
      starting_.reset();
      finish(start, kGenericError, OpStatus::kTimeout);
    }
  });
}

void RemoteLink::greet(const Operation& start) {
  starting_.reset();
  begun_by_ = start;
  event::ExecutorConnected connected;
  connected.remote = machine_.name();
  connected.running = machine_.executor().operations();
  std::erase_if(connected.running, [](const auto& running) { return running.interval == 0ms; });
  connected.resources = machine_.executor().resources();
  process_.deliver(connected);
  finish(start, kOk, OpStatus::kDone);
}

void RemoteLink::hang_up() {
  ++attempt_;
  if (!session_) return;
  machine_.disconnect(*std::exchange(session_, std::nullopt));
  process_.deliver(event::ExecutorLost{machine_.name()});
}

void RemoteLink::stop(const Operation& operation) {
  if (starting_) finish(*std::exchange(starting_, std::nullopt), kGenericError, OpStatus::kError);
  hang_up();
  begun_by_.reset();
  monitors_.clear();
  finish(operation, kOk, OpStatus::kDone);
}

void RemoteLink::lose() {
  hang_up();
  const std::map<std::string, Operation> monitors = std::exchange(monitors_, {});
  for (const auto& [key, monitor] : monitors) finish(monitor, kGenericError, OpStatus::kError);
  if (!monitors.empty() || !begun_by_) return;
  Operation unasked = *begun_by_;
  unasked.task = "asyncmon";
  unasked.key = crmd::operation_key(unasked.resource, unasked.task, crmd::Milliseconds::zero());
  finish(unasked, kGenericError, OpStatus::kError);
}

void RemoteLink::finish(const Operation& operation, int rc, OpStatus status) {
  event::OperationFinished finished;
  finished.result.operation = operation;
  finished.result.call_id = ++calls_;
  finished.result.rc = rc;
  finished.result.status = status;
  finished.result.last_rc_change = process_.wall_seconds();
  process_.later(Microseconds(100), [this, finished] { process_.deliver(finished); });
}

}  // namespace systole::simulation
