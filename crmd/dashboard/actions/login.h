#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "crmd/dashboard/actions/action.h"
#include "crmd/dashboard/actions/broker_link.h"

namespace systole::crmd::dashboard {

/// What a command has done since the last step.
struct Step {
  std::optional<std::string> progress{};
  bool has_ended = false;
  std::string output{};  ///< JSON, if the command has got as far as a result
  std::string error{};
};

/// A person who has logged in. It runs one action at a time. Thread-safe.
class Login {
 public:
  using Clock = std::chrono::steady_clock;

  /// kPermission if the broker refuses the person.
  static base::Result<std::shared_ptr<Login>> open(const BrokerLink& broker,
                                                   const std::string& user,
                                                   const std::string& password,
                                                   std::chrono::seconds duration);

  Login(Channel channel, std::string user, Clock::time_point end)
      : channel_(std::move(channel)), user_(std::move(user)), end_(end) {}

  const std::string& user() const { return user_; }
  Clock::time_point end() const { return end_; }

  /// kBusy while another action runs. After a success, the caller follows the action with next(),
  /// and then calls leave(). The action goes on if the caller leaves early.
  base::Result<void> begin(const Action& action);
  /// An empty step if nothing has happened within `limit`.
  Step next(std::chrono::milliseconds limit);
  void leave();

 private:
  Channel channel_;
  std::string user_;
  Clock::time_point end_;
  std::mutex mutex_;
  bool is_followed_ = false;
  std::string last_verb_;
  /// Only the follower uses these two.
  bool is_running_ = false;
  std::string output_;
};

}  // namespace systole::crmd::dashboard
