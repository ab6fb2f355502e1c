#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/operation.h"
#include "tests/simulation/remote_machine.h"

namespace systole::simulation {

/// What a controller does for one connection resource: its operations make, watch and end the
/// connection to a remote machine.
class RemoteLink {
 public:
  /// The process around it.
  struct Owner {
    /// Runs something later, unless the process has ended then.
    std::function<void(Microseconds, std::function<void()>)> later;
    std::function<void(const crmd::Event&)> deliver;
    std::function<std::int64_t()> wall_seconds;
  };

  RemoteLink(RemoteMachine& machine, Owner process)
      : machine_(machine), process_(std::move(process)) {}
  ~RemoteLink();
  RemoteLink(const RemoteLink&) = delete;
  RemoteLink& operator=(const RemoteLink&) = delete;

  void execute(const crmd::Operation& operation);
  void cancel(const crmd::effect::CancelOperation& order);
  void forget() { monitors_.clear(); }

  bool is_up() const { return session_.has_value(); }
  /// Null while nobody there would hear.
  ExecutorDaemon* executor() {
    return is_up() && machine_.hears(*session_) ? &machine_.executor() : nullptr;
  }

 private:
  void dial(const crmd::Operation& start, Microseconds left);
  void greet(const crmd::Operation& start);
  void hang_up();
  void lose();
  void stop(const crmd::Operation& operation);
  void finish(const crmd::Operation& operation, int rc, crmd::OpStatus status);

  RemoteMachine& machine_;
  Owner process_;
  std::uint64_t attempt_ = 0;
  std::optional<RemoteMachine::Session> session_;
  std::optional<crmd::Operation> starting_;
  std::optional<crmd::Operation> begun_by_;
  std::map<std::string, crmd::Operation> monitors_;
  int calls_ = 0;
  /// Tells the machine's late news whether this link still is.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace systole::simulation
