#include "crmd/tickler/syn_watch.h"

#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netpacket/packet.h>
#include <sys/socket.h>

#include <cerrno>
#include <vector>

#include "crmd/tickler/address_filter.h"
#include "lib/process/file.h"

namespace systole::tickler {
namespace {

/// The smallest buffer holds fewer packets. The limit ends the reading during a flood.
constexpr int kMostQueuedPackets = 16;
constexpr std::uint32_t kTcpFlagsOffset = 13;
constexpr std::uint32_t kIpv6HeaderSize = 40;

/// Loads the last 32 bits of a SYN's destination. A wrong match costs one sample.
std::vector<sock_filter> syn_filter(bool is_ipv4) {
  return {
      {BPF_LD | BPF_B | BPF_ABS, 0, 0, is_ipv4 ? 9U : 6U},  // the protocol
      {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, IPPROTO_TCP},
      kDropPacket,
      is_ipv4 ? sock_filter{BPF_LDX | BPF_B | BPF_MSH, 0, 0, 0}  // the length of the IP header
              : sock_filter{BPF_LDX | BPF_IMM, 0, 0, kIpv6HeaderSize},
      {BPF_LD | BPF_B | BPF_IND, 0, 0, kTcpFlagsOffset},
      {BPF_JMP | BPF_JSET | BPF_K, 1, 0, TH_SYN},
      kDropPacket,
      {BPF_LD | BPF_W | BPF_ABS, 0, 0, is_ipv4 ? 16U : 36U},  // the destination
  };
}

}  // namespace

base::Result<void> SynWatch::follow(const std::set<Address>& addresses) {
  for (Tap& tap : taps_) {
    if (auto followed = follow_family(tap, addresses); !followed) return followed;
  }
  return {};
}

base::Result<void> SynWatch::follow_family(Tap& tap, const std::set<Address>& addresses) {
  std::vector<Address> wanted(addresses.begin(), addresses.end());
  std::erase_if(wanted, [&](const Address& each) { return each.is_ipv4() != tap.is_ipv4; });
  if (wanted.empty()) {
    tap.watch.cancel();
    tap.socket.reset();
    return {};
  }
  // With protocol 0, the socket receives nothing before it has its filter.
  if (!tap.socket)
    tap.socket = process::UniqueFd(socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int smallest = 0;
  sockaddr_ll all_links{};
  all_links.sll_family = AF_PACKET;
  all_links.sll_protocol = htons(tap.is_ipv4 ? ETHERTYPE_IP : ETHERTYPE_IPV6);
  const int fd = tap.socket.get();
  if (!tap.socket || !attach_address_filter(fd, syn_filter(tap.is_ipv4), wanted, 1) ||
      setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &smallest, sizeof smallest) != 0 ||
      bind(fd, reinterpret_cast<const sockaddr*>(&all_links), sizeof all_links) != 0)
    return process::system_error("watch for new connections", errno);
  if (tap.watch.active()) return {};
  auto watch = loop_.watch(fd, {.readable = true}, [this, &tap](daemon::Readiness) {
    tap.watch.set_interest({});
    noticed_();
  });
  if (!watch) return watch.error();
  tap.watch = *std::move(watch);
  return {};
}

void SynWatch::rearm() {
  for (Tap& tap : taps_) {
    if (!tap.watch.active()) continue;
    char byte = 0;
    for (int count = 0; count < kMostQueuedPackets; ++count) {
      if (recv(tap.socket.get(), &byte, 1, 0) < 0) break;
    }
    tap.watch.set_interest({.readable = true});
  }
}

}  // namespace systole::tickler
