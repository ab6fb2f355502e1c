#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "lib/daemon/event_loop.h"
#include "lib/netlink/ip_address.h"
#include "lib/netlink/socket.h"
#include "lib/process/runner.h"

namespace systole::tickler {

/// Keeps the table of udp_rules.h in the kernel, and puts it back when a firewall has removed it.
///
/// The table covers the addresses of other nodes too, so that a takeover does not wait for it.
class UdpAnswers {
 public:
  using Addresses = std::set<netlink::IpAddress>;
  using Warn = std::function<void(const std::string&)>;

  /// `loop` outlives this.
  UdpAnswers(daemon::EventLoop& loop, Warn warn)
      : loop_(loop), warn_(std::move(warn)), runner_(loop) {}

  /// `held` are those of `configured` that this node has.
  void follow(const Addresses& configured, const Addresses& held);
  /// For the end of the daemon. The table stays if this node still has an address, as it does in
  /// maintenance.
  void leave();

 private:
  base::Result<void> subscribe();
  void review();
  void run_script(std::string script);
  void retry_later(const std::string& reason);

  daemon::EventLoop& loop_;
  Warn warn_;
  process::Runner runner_;
  Addresses configured_;
  Addresses held_;
  Addresses installed_;  ///< those of the last script, unless it has failed
  Addresses released_;   ///< they have left this node, and the kernel may still know their clients
  bool is_running_ = false;
  std::optional<netlink::Socket> events_;
  daemon::Watch watch_;
  daemon::Timer retry_;
};

}  // namespace systole::tickler
