#include "crmd/tickler/syn_watch.h"

#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netpacket/packet.h>
#include <sys/socket.h>

#include <cerrno>
#include <vector>

#include "lib/process/file.h"

namespace systole::tickler {
namespace {

/// The kernel limits the memory of a filter. With more addresses, every SYN passes.
constexpr std::size_t kMostFilteredAddresses = 256;
/// The smallest buffer holds fewer packets. The limit ends the reading during a flood.
constexpr int kMostQueuedPackets = 16;
constexpr std::uint32_t kTcpFlagsOffset = 13;
constexpr std::uint32_t kIpv6HeaderSize = 40;

constexpr sock_filter kPassPacket = {BPF_RET | BPF_K, 0, 0, 1};
constexpr sock_filter kDropPacket = {BPF_RET | BPF_K, 0, 0, 0};

/// The program compares only the last 32 bits of an address. A wrong match costs one sample.
std::vector<sock_filter> syn_filter(bool is_ipv4, const std::vector<std::uint32_t>& endings) {
  std::vector<sock_filter> code = {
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
  if (endings.size() > kMostFilteredAddresses) {
    code.push_back(kPassPacket);
    return code;
  }
  for (const std::uint32_t ending : endings) {
    code.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, ending});
    code.push_back(kPassPacket);
  }
  code.push_back(kDropPacket);
  return code;
}

}  // namespace

base::Result<void> SynWatch::follow(const std::set<Address>& addresses) {
  for (Tap& tap : taps_) {
    if (auto followed = follow_family(tap, addresses); !followed) return followed;
  }
  return {};
}

base::Result<void> SynWatch::follow_family(Tap& tap, const std::set<Address>& addresses) {
  std::vector<std::uint32_t> endings;
  for (const Address& address : addresses) {
    if (address.is_ipv4() != tap.is_ipv4) continue;
    std::uint32_t& ending = endings.emplace_back();
    for (const std::uint8_t byte : address.bytes().last(4)) ending = ending << 8 | byte;
  }
  if (endings.empty()) {
    tap.watch.cancel();
    tap.socket.reset();
    return {};
  }
  // With protocol 0, the socket receives nothing before it has its filter.
  if (!tap.socket)
    tap.socket = process::UniqueFd(socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  std::vector<sock_filter> code = syn_filter(tap.is_ipv4, endings);
  const sock_fprog program{static_cast<unsigned short>(code.size()), code.data()};
  const int smallest = 0;
  sockaddr_ll all_links{};
  all_links.sll_family = AF_PACKET;
  all_links.sll_protocol = htons(tap.is_ipv4 ? ETHERTYPE_IP : ETHERTYPE_IPV6);
  const int fd = tap.socket.get();
  if (!tap.socket || setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) != 0 ||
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
