#pragma once

#include <array>
#include <functional>
#include <set>
#include <utility>

#include "crmd/tickler/core/connection.h"
#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/unique_fd.h"

namespace systole::tickler {

/// Notices that some addresses get a new connection, so that an idle node need not poll. The kernel
/// announces no new sockets. This uses packet sockets whose filter passes only segments with the
/// SYN flag, and reads nothing of them.
class SynWatch {
 public:
  /// `loop` outlives this. It calls `noticed`, and then no more for that family until rearm().
  SynWatch(daemon::EventLoop& loop, std::function<void()> noticed)
      : loop_(loop), noticed_(std::move(noticed)) {}

  /// Replaces the addresses. Needs CAP_NET_RAW.
  base::Result<void> follow(const std::set<Address>& addresses);
  /// Forgets the segments that have come so far.
  void rearm();

 private:
  struct Tap {
    bool is_ipv4 = false;
    process::UniqueFd socket{};  ///< open only while the family has an address
    daemon::Watch watch{};
  };

  base::Result<void> follow_family(Tap& tap, const std::set<Address>& addresses);

  daemon::EventLoop& loop_;
  std::function<void()> noticed_;
  std::array<Tap, 2> taps_ = {Tap{.is_ipv4 = true}, Tap{.is_ipv4 = false}};
};

}  // namespace systole::tickler
