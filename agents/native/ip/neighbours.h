#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agents/native/ip/packets.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

namespace systole::native::ip {

struct AnnouncementPlan {
  int count = 0;
  std::chrono::milliseconds interval{0};
  bool background = true;
  std::vector<netlink::IpAddress> targets{};
  std::string announcers_file{};  ///< where the background process is recorded
};

/// Talks to the other machines on an Ethernet about one address.
///
/// The kernel takes 10 ms or more to close a packet socket. An action therefore uses one object for
/// everything, and the background process of announce() closes the socket after the action's end.
class Neighbours {
 public:
  explicit Neighbours(const netlink::IpAddress& address) : address_(address) {}

  /// The MAC address of another machine that answers for the address within `wait`. Answers from
  /// `own`, the addresses of this node's other interfaces, do not count (RFC 5227, section 2.4).
  /// Both functions do nothing on a link without ARP or without a carrier.
  base::Result<std::optional<netlink::MacAddress>> find_other_owner(
      const netlink::Link& link, std::set<netlink::MacAddress> own, std::chrono::milliseconds wait);

  /// Whether another machine answers within `wait` when `asker` asks for the address on `link`.
  base::Result<bool> answers(const netlink::Link& link, const Station& asker,
                             std::chrono::milliseconds wait);

  /// Tells the neighbours that `link` has the address. The first announcement is sent before the
  /// function returns. No more are sent once the address has left the link.
  base::Result<void> announce(const netlink::Link& link, const AnnouncementPlan& plan);

 private:
  base::Result<void> open_socket();
  base::Result<void> listen_on(const netlink::Link& link);
  base::Result<void> send_all(const netlink::Link& link, const std::vector<Packet>& packets);
  base::Result<std::optional<netlink::MacAddress>> ask(const netlink::Link& link,
                                                       const Packet& question,
                                                       const std::set<netlink::MacAddress>& own,
                                                       std::chrono::milliseconds wait);
  std::optional<netlink::MacAddress> read_claim(const std::set<netlink::MacAddress>& own,
                                                std::chrono::steady_clock::time_point deadline);
  base::Result<void> repeat(const netlink::Link& link, const std::vector<Packet>& packets,
                            const AnnouncementPlan& plan);

  netlink::IpAddress address_;
  process::UniqueFd socket_;
};

}  // namespace systole::native::ip
