// The controller as a client of the executors and of the fencer.
#include <utility>

#include "crmd/core/operations/remote_nodes.h"
#include "lib/cib/fence_devices.h"
#include "tests/simulation/controller_daemon.h"
#include "tests/simulation/machine.h"

namespace systole::simulation {

namespace effect = crmd::effect;
namespace event = crmd::event;

namespace {

/// Of a message between two daemons. It is always the same, so that messages keep their order.
constexpr Microseconds kLocalDelay = 50us;

}  // namespace

void ControllerDaemon::connect_executor() {
  process_.later(world_.between(200us, 50ms), [this] {
    ExecutorDaemon& executor = machine_.executor();
    const std::uint64_t id = executor.process().id();
    if (id == 0 || id == executor_) return;
    const auto sink = [this, self = process_.id()](const event::OperationFinished& finished) {
      if (self == process_.id())
        process_.later(kLocalDelay, [this, finished] { take_result(finished); });
    };
    const event::ExecutorConnected connected = executor.connect(sink, true);
    if (id != executor.process().id()) return;
    executor_ = id;
    const std::map<std::string, effect::CancelOperation> again = cancels_;
    step(connected);
    if (!process_.alive()) return;
    for (const auto& [key, order] : again) cancel(order);
  });
}

void ControllerDaemon::executor_lost() {
  if (executor_ == 0) return;
  process_.later(kLocalDelay, [this] {
    executor_ = 0;
    step(event::ExecutorLost{});
  });
}

void ControllerDaemon::take_result(const event::OperationFinished& finished) {
  if (finished.receipt == 0) cancels_.erase(finished.result.operation.transition_key);
  step(finished);
}

void ControllerDaemon::ask_executor(const std::string& remote,
                                    std::function<void(ExecutorDaemon&)> request) {
  ExecutorDaemon* executor = &machine_.executor();
  if (!remote.empty()) {
    const auto link = links_.find(remote);
    executor = link == links_.end() ? nullptr : link->second->executor();
  } else if (executor_ != executor->process().id()) {
    executor = nullptr;
  }
  if (executor == nullptr) return;
  executor->process().later(kLocalDelay,
                            [executor, request = std::move(request)] { request(*executor); });
}

RemoteLink& ControllerDaemon::link_to(const std::string& remote) {
  std::unique_ptr<RemoteLink>& link = links_[remote];
  if (!link) {
    RemoteLink::Owner owner{
        .later = [this](Microseconds delay, Task what) { process_.later(delay, std::move(what)); },
        .deliver = [this](const crmd::Event& event) { post(event); },
        .wall_seconds = [this] { return machine_.clock().wall_seconds().count(); }};
    link =
        std::make_unique<RemoteLink>(machine_.site().surroundings.remote(remote), std::move(owner));
  }
  return *link;
}

void ControllerDaemon::execute(const effect::Execute& order) {
  const crmd::Operation& operation = order.operation;
  world_.trace(machine_.name(), " executes ", operation.key, " ", operation.transition_key,
               order.remote.empty() ? "" : " on ", order.remote);
  if (crmd::is_connection(operation)) {
    link_to(operation.resource).execute(operation);
  } else {
    ask_executor(order.remote, [operation](ExecutorDaemon& to) { to.execute(operation); });
  }
}

void ControllerDaemon::cancel(const effect::CancelOperation& order) {
  if (const auto link = links_.find(order.resource); link != links_.end()) {
    link->second->cancel(order);
    return;
  }
  if (order.remote.empty()) cancels_[order.transition_key] = order;
  ask_executor(order.remote, [order](ExecutorDaemon& to) { to.cancel(order); });
}

void ControllerDaemon::forget(const effect::ForgetResource& order) {
  if (const auto link = links_.find(order.resource); link != links_.end()) {
    link->second->forget();
  } else {
    ask_executor(order.remote, [id = order.resource](ExecutorDaemon& to) { to.forget(id); });
  }
}

void ControllerDaemon::connect_fencer() {
  process_.later(world_.between(200us, 200ms), [this] {
    FencerDaemon& fencer = machine_.fencer();
    if (!fencer.serves() || fencer_ == fencer.process().id()) return;
    fencer_ = fencer.process().id();
    for (const auto& [token, order] : fencings_) ask_fencer(order);
    list_fencings_in_flight();
  });
}

void ControllerDaemon::list_fencings_in_flight() {
  if (fencer_ != machine_.fencer().process().id()) return;
  post(event::FencingsInFlight{machine_.fencer().fence_targets()}, kLocalDelay);
}

void ControllerDaemon::ask_fencer(const effect::Fence& order) {
  if (fencer_ == 0 || fencer_ != machine_.fencer().process().id()) return;
  fencing::FenceOrder wanted{.timeout = order.timeout, .lost_contact = order.lost_contact};
  wanted.delay = order.delay < 0ms ? std::nullopt : std::optional(order.delay);
  if (order.action == "on") {
    const cib::Version version = machine_.controller().document().version();
    wanted.configuration = {version.admin_epoch, version.epoch};
    wanted.devices = cib::fence_devices_digest(machine_.controller().document().root());
  }
  const auto answer = [this, self = process_.id(),
                       token = order.token](const fencing::HistoryEntry& entry) {
    if (self != process_.id() || fencings_.erase(token) == 0) return;
    post(event::FenceFinished{.token = token,
                              .succeeded = entry.result.ok(),
                              .reason = entry.result.reason,
                              .by_hand = entry.delegate == fencing::kHumanDelegate,
                              .cancelled =
                                  entry.result.status == fencing::ExecutionStatus::kCancelled},
         kLocalDelay);
  };
  const fencing::Action action =
      fencing::parse_action(order.action).value_or(fencing::Action::kReboot);
  machine_.fencer().fence(order.target, action, wanted, answer);
}

void ControllerDaemon::observe_fencing(const fencing::HistoryEntry& entry) {
  if (fencer_ != machine_.fencer().process().id()) return;
  post(event::FenceObserved{.target = entry.target,
                            .action = std::string(fencing::to_string(entry.action)),
                            .succeeded = entry.result.ok(),
                            .origin = entry.origin,
                            .by_hand = entry.delegate == fencing::kHumanDelegate,
                            .id = entry.id,
                            .target_returned = entry.target_returned},
       kLocalDelay);
}

}  // namespace systole::simulation
