#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/ids.h"

namespace systole::observer {

/// The process group of the observers. A node of an earlier release is simply not in it.
inline constexpr const char* kObserverGroup = "systole-observer";

/// Passes the profiles from the serving nodes to the others. A profile travels only when it has
/// changed. In each round, a node names the services that it serves, which keeps theirs valid.
class Exchange {
 public:
  using Time = std::chrono::milliseconds;
  using Profiles = std::map<std::string, std::string>;  ///< as text, by service

  /// The messages of one round.
  std::vector<std::string> announce(const Profiles& own);
  /// Makes the next round send everything, for a new member or after a failure.
  void repeat() {
    for (auto& each : sent_) each.second = 0;
  }

  /// Returns whether the message has changed the profiles. `now` is the time since the boot.
  bool receive(base::NodeNumber sender, std::string_view message, Time now);
  void forget(base::NodeNumber sender) { peers_.erase(sender); }

  /// Empty if no other node has announced the service recently.
  std::string_view profile_of(const std::string& service, Time now) const;

 private:
  struct Peer {
    Profiles profiles;
    Time heard{};
  };

  std::map<std::string, std::size_t> sent_;  ///< the hash of each profile
  std::map<base::NodeNumber, Peer> peers_;
};

}  // namespace systole::observer
