#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crmd/tickler/claim_tap.h"
#include "crmd/tickler/core/conflicts.h"
#include "crmd/tickler/service_addresses.h"
#include "lib/daemon/event_loop.h"

namespace systole::tickler {

/// Notices another machine that uses a service address of this node. It announces the address
/// again, and maintains the node attribute of lib/model/address_conflict.h.
///
/// Listening is not enough: a machine answers a client's request to that client alone.
class ConflictWatch {
 public:
  /// Addresses with the indexes of their interfaces.
  using Places = std::set<std::pair<netlink::IpAddress, int>>;
  using Warn = std::function<void(const std::string&)>;

  /// `loop` outlives this.
  ConflictWatch(daemon::EventLoop& loop, Warn warn);

  /// `present` has all addresses of this node.
  void follow(const ServiceAddresses& configured, const Places& present);

 private:
  void begin_round();
  void on_claim(const ClaimTap::Claim& claim);
  void read_links();
  void publish_soon();
  base::Result<void> publish();

  daemon::EventLoop& loop_;
  Warn warn_;
  ClaimTap ipv4_;
  ClaimTap ipv6_;
  Conflicts conflicts_;
  std::map<netlink::IpAddress, std::string> resources_;
  Places watched_;
  /// An address of the node itself for each watched link and family, which exposes proxies.
  Places controls_;
  std::vector<netlink::Link> links_;  ///< read anew for each round and each change of `watched_`
  /// The value of the attribute. It is unknown at first, because an earlier process may have set
  /// it.
  std::optional<std::string> published_;
  daemon::Timer round_;
  daemon::Timer publication_;
};

}  // namespace systole::tickler
