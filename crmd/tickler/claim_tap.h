#pragma once

#include <functional>
#include <set>

#include "lib/daemon/event_loop.h"
#include "lib/netlink/ip_address.h"
#include "lib/netlink/links.h"
#include "lib/process/unique_fd.h"

namespace systole::tickler {

/// A packet socket for one family, on all interfaces. It receives the ARP packets or neighbour
/// advertisements in which a machine claims one of some addresses.
class ClaimTap {
 public:
  struct Claim {
    netlink::IpAddress address;
    int link = 0;
    netlink::MacAddress sender{};
  };

  /// `loop` outlives this.
  ClaimTap(daemon::EventLoop& loop, bool is_ipv6, std::function<void(const Claim&)> claimed)
      : loop_(loop), is_ipv6_(is_ipv6), claimed_(std::move(claimed)) {}

  /// Replaces the addresses. It leaves out those of the other family.
  base::Result<void> follow(const std::set<netlink::IpAddress>& addresses);

  /// Asks who has one of the addresses. A probe that cannot be sent counts as lost.
  void probe(const netlink::IpAddress& address, const netlink::Link& link) const;

 private:
  void read_claims();

  daemon::EventLoop& loop_;
  bool is_ipv6_;
  std::function<void(const Claim&)> claimed_;
  std::set<netlink::IpAddress> addresses_;
  process::UniqueFd socket_;
  daemon::Watch watch_;
};

}  // namespace systole::tickler
