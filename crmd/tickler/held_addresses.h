#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "crmd/tickler/core/connection.h"
#include "crmd/tickler/service_addresses.h"
#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"
#include "lib/netlink/socket.h"

namespace systole::tickler {

/// Follows which service addresses are on this node. The kernel says when an address comes or goes,
/// so this works with every agent, and no agent waits for it.
///
/// It reads the CIB only when an unknown address appears, and in refresh(). A subscription would
/// cost the controller something for each change, also during a failover.
class HeldAddresses {
 public:
  /// `loop` outlives this, and calls `changed` whenever the getters may have new results.
  HeldAddresses(daemon::EventLoop& loop, std::function<void()> changed)
      : loop_(loop), changed_(std::move(changed)) {}

  base::Result<void> start();
  /// Looks for changes of the configuration. It blocks while the controller is busy.
  void refresh();

  /// Each address with the index of its interface.
  const std::map<Address, int>& all() const { return held_; }
  const ServiceAddresses& configured() const { return configured_; }
  /// All usable addresses of this node, with the indexes of their interfaces.
  const std::set<std::pair<netlink::IpAddress, int>>& present() const { return present_; }

 private:
  void read_events();
  void read_interfaces();
  base::Result<void> read_configuration();
  void refresh_after(std::chrono::milliseconds delay);
  void update();

  daemon::EventLoop& loop_;
  std::function<void()> changed_;
  std::optional<netlink::Socket> events_;
  daemon::Watch watch_;
  daemon::Timer refresh_;
  std::set<std::pair<netlink::IpAddress, int>> present_;
  ServiceAddresses configured_;
  std::string version_;  ///< of the configuration
  std::map<Address, int> held_;
};

}  // namespace systole::tickler
