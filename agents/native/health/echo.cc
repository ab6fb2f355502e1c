#include "agents/native/health/echo.h"

#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "agents/native/lvs/checks/socket_probe.h"
#include "lib/process/unique_fd.h"

namespace systole::health {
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

lvs::Verdict echo(const netlink::IpAddress& address, base::Milliseconds timeout) {
  using Clock = std::chrono::steady_clock;
  const bool is_ipv6 = address.is_ipv6();
  const process::UniqueFd fd(::socket(address.family(), SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC,
                                      is_ipv6 ? int{IPPROTO_ICMPV6} : int{IPPROTO_ICMP}));
  if (!fd) return {lvs::Outcome::kInconclusive, std::strerror(errno)};
  // A connected socket receives only the packets of that host.
  if (lvs::connect_to(fd.get(), {address}) != 0)
    return {lvs::Outcome::kFailed, std::strerror(errno)};
  const auto id = static_cast<std::uint16_t>(::getpid());
  const icmphdr request = echo_request(is_ipv6, id);
  for (int sent = 0; sent < kEchoRequests; ++sent) {
    if (::send(fd.get(), &request, sizeof request, 0) < 0) return lvs::verdict_for_error(errno);
    const auto end = Clock::now() + timeout / kEchoRequests;
    for (auto now = Clock::now(); now < end; now = Clock::now()) {
      pollfd ready{fd.get(), POLLIN, 0};
      ::poll(&ready, 1, static_cast<int>(std::chrono::ceil<base::Milliseconds>(end - now).count()));
      if (receive_echo_reply(fd.get(), is_ipv6, id)) return {};
    }
  }
  return {lvs::Outcome::kFailed, "no answer to a ping"};
}

}  // namespace systole::health
