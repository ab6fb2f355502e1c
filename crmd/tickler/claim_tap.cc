#include "crmd/tickler/claim_tap.h"

#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <vector>

#include "agents/native/ip/packets.h"
#include "crmd/tickler/address_filter.h"
#include "lib/process/file.h"

namespace systole::tickler {
namespace {

/// The limit ends the reading during a flood.
constexpr int kClaimsPerRead = 64;
constexpr std::uint32_t kClaimSize = 128;

sockaddr_ll neighbour_protocol(bool is_ipv6) {
  sockaddr_ll address{};
  address.sll_family = AF_PACKET;
  address.sll_protocol = htons(is_ipv6 ? ETHERTYPE_IPV6 : ETHERTYPE_ARP);
  return address;
}

/// Loads the last 32 bits of the claimed address.
std::vector<sock_filter> claim_filter(bool is_ipv6) {
  if (!is_ipv6) return {{BPF_LD | BPF_W | BPF_ABS, 0, 0, 14}};  // the sender's address
  return {{BPF_LD | BPF_B | BPF_ABS, 0, 0, 6},                  // the protocol
          {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, IPPROTO_ICMPV6},
          kDropPacket,
          {BPF_LD | BPF_B | BPF_ABS, 0, 0, 40},  // the type of the message
          {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, ND_NEIGHBOR_ADVERT},
          kDropPacket,
          {BPF_LD | BPF_W | BPF_ABS, 0, 0, 60}};  // its target
}

}  // namespace

base::Result<void> ClaimTap::follow(const std::set<netlink::IpAddress>& addresses) {
  addresses_ = addresses;
  std::erase_if(addresses_, [&](const auto& each) { return each.is_ipv6() != is_ipv6_; });
  // The socket stays open, because the kernel takes 10 ms or more to close it.
  if (addresses_.empty() && !socket_) return {};
  std::vector<Address> wanted;
  wanted.reserve(addresses_.size());
  for (const netlink::IpAddress& each : addresses_) wanted.emplace_back(each.bytes());
  if (!socket_)
    socket_ = process::UniqueFd(socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const sockaddr_ll all_links = neighbour_protocol(is_ipv6_);
  if (!socket_ ||
      !attach_address_filter(socket_.get(), claim_filter(is_ipv6_), wanted, kClaimSize) ||
      bind(socket_.get(), reinterpret_cast<const sockaddr*>(&all_links), sizeof all_links) != 0)
    return process::system_error("watch for address conflicts", errno);
  if (watch_.active()) return {};
  auto watch =
      loop_.watch(socket_.get(), {.readable = true}, [this](daemon::Readiness) { read_claims(); });
  if (!watch) return watch.error();
  watch_ = *std::move(watch);
  return {};
}

void ClaimTap::probe(const netlink::IpAddress& address, const netlink::Link& link) const {
  if (!link.mac) return;
  const native::ip::Packet packet = native::ip::collision_probe({address, *link.mac});
  sockaddr_ll to = neighbour_protocol(is_ipv6_);
  to.sll_ifindex = link.index;
  to.sll_halen = packet.destination.size();
  std::ranges::copy(packet.destination, to.sll_addr);
  sendto(socket_.get(), packet.bytes.data(), packet.bytes.size(), 0,
         reinterpret_cast<const sockaddr*>(&to), sizeof to);
}

void ClaimTap::read_claims() {
  for (int count = 0; count < kClaimsPerRead; ++count) {
    std::array<std::uint8_t, kClaimSize> buffer{};
    sockaddr_ll from{};
    socklen_t from_size = sizeof from;
    const ssize_t size = recvfrom(socket_.get(), buffer.data(), buffer.size(), 0,
                                  reinterpret_cast<sockaddr*>(&from), &from_size);
    if (size < 0) return;
    // Frames of a VLAN that this node has not configured arrive as PACKET_OTHERHOST.
    if (from.sll_pkttype == PACKET_OTHERHOST) continue;
    const auto claimed = std::ranges::find_if(addresses_, [&](const netlink::IpAddress& each) {
      return native::ip::claims(std::span(buffer).first(static_cast<std::size_t>(size)), each);
    });
    if (claimed == addresses_.end()) continue;
    Claim claim{*claimed, from.sll_ifindex};
    std::copy_n(from.sll_addr, claim.sender.size(), claim.sender.begin());
    claimed_(claim);
  }
}

}  // namespace systole::tickler
