#pragma once

#include <chrono>
#include <map>
#include <string>

namespace systole::crmd::dashboard {

/// Decides when a user may try a password. Each failure doubles the pause before the next attempt.
/// It goes by the name, because behind a proxy all clients have one address.
class Throttle {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// How long the user must still wait. After zero, the caller must report the attempt's end.
  std::chrono::seconds begin(const std::string& user, Time now);
  void end(const std::string& user, bool was_wrong, Time now);
  /// Instead of end(), if the password could not be checked.
  void abandon(const std::string& user) { records_[user].is_trying = false; }

 private:
  struct Record {
    std::chrono::seconds pause{};
    Time next_attempt{};
    bool is_trying = false;
  };

  std::map<std::string, Record> records_;
};

}  // namespace systole::crmd::dashboard
