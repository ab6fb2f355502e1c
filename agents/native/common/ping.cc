#include "agents/native/common/ping.h"

#include <netdb.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <vector>

#include "lib/process/unique_fd.h"

namespace systole::native {
namespace {

constexpr int kEchoRequests = 4;

/// The header is the same for both families. The kernel replaces the checksum of ICMPv6.
icmphdr echo_request(bool is_ipv6, std::uint16_t id) {
  icmphdr request{};
  request.type = is_ipv6 ? ICMP6_ECHO_REQUEST : ICMP_ECHO;
  request.un.echo.id = htons(id);
  const std::uint32_t sum = (request.type << 8U) + id;
  request.checksum = htons(static_cast<std::uint16_t>(~(sum + (sum >> 16U))));
  return request;
}

/// Returns the errno, or 0.
int connect_raw(int fd, const netlink::IpAddress& address) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.text().c_str(), nullptr, &hints, &found) != 0) return ENOMEM;
  const int error = ::connect(fd, found->ai_addr, found->ai_addrlen) == 0 ? 0 : errno;
  ::freeaddrinfo(found);
  return error;
}

/// The ICMP message that fills a packet on the path of a connected socket.
std::size_t largest_message(int fd, bool is_ipv6) {
  int mtu = 0;
  socklen_t size = sizeof mtu;
  ::getsockopt(fd, is_ipv6 ? int{IPPROTO_IPV6} : int{IPPROTO_IP}, is_ipv6 ? IPV6_MTU : IP_MTU, &mtu,
               &size);
  return static_cast<std::size_t>(std::clamp(mtu, 68, 65535) - (is_ipv6 ? 40 : 20));
}

bool receive_echo_reply(int fd, bool is_ipv6, std::uint16_t id) {
  std::array<std::uint8_t, 128> packet{};
  const ssize_t size = ::recv(fd, packet.data(), packet.size(), 0);
  // Only an IPv4 socket delivers the IP header (raw(7)).
  const std::size_t offset = is_ipv6 ? 0 : (packet[0] & 0xfU) * 4;
  icmphdr reply{};
  if (size < static_cast<ssize_t>(offset + sizeof reply)) return false;
  std::memcpy(&reply, packet.data() + offset, sizeof reply);
  return reply.type == (is_ipv6 ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY) &&
         ntohs(reply.un.echo.id) == id;
}

}  // namespace

PingResult ping(const netlink::IpAddress& address, base::Milliseconds timeout, PingSize size) {
  using End = PingResult::End;
  using Clock = std::chrono::steady_clock;
  const bool is_ipv6 = address.is_ipv6();
  const process::UniqueFd fd(::socket(address.family(), SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC,
                                      is_ipv6 ? int{IPPROTO_ICMPV6} : int{IPPROTO_ICMP}));
  if (!fd) return {End::kNoSocket, errno};
  // A connected socket receives only the packets of that host.
  if (const int error = connect_raw(fd.get(), address); error != 0) return {End::kNoRoute, error};
  // A late reply must not count for the other size.
  const auto id = static_cast<std::uint16_t>(::getpid() + static_cast<int>(size));
  const icmphdr header = echo_request(is_ipv6, id);
  // The zeros do not change the checksum.
  std::vector<char> request(size == PingSize::kSmall ? sizeof header
                                                     : largest_message(fd.get(), is_ipv6));
  std::memcpy(request.data(), &header, sizeof header);
  for (int sent = 0; sent < kEchoRequests; ++sent) {
    if (::send(fd.get(), request.data(), request.size(), 0) < 0) return {End::kNotSent, errno};
    const auto end = Clock::now() + timeout / kEchoRequests;
    for (auto now = Clock::now(); now < end; now = Clock::now()) {
      pollfd ready{fd.get(), POLLIN, 0};
      ::poll(&ready, 1, static_cast<int>(std::chrono::ceil<base::Milliseconds>(end - now).count()));
      if (receive_echo_reply(fd.get(), is_ipv6, id)) return {};
    }
  }
  return {End::kSilent};
}

}  // namespace systole::native
