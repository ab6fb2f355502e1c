#include "crmd/admin/machines/network.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::machines {
namespace {

using AddressList = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

/// Bounds the work if something else sends to the port.
constexpr int kMostDatagrams = 1000;

AddressList look_up(const std::string& host, std::uint16_t port, int flags) {
  addrinfo hints{};
  hints.ai_flags = flags;
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), base::cat(port).c_str(), &hints, &found) != 0) found = nullptr;
  return {found, ::freeaddrinfo};
}

std::string text_of(const sockaddr* address) {
  std::array<char, NI_MAXHOST> text{};
  const auto size = static_cast<socklen_t>(address->sa_family == AF_INET ? sizeof(sockaddr_in)
                                                                         : sizeof(sockaddr_in6));
  ::getnameinfo(address, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

}  // namespace

std::optional<std::string> canonical_address(const std::string& text) {
  const AddressList found = look_up(text, 0, AI_NUMERICHOST);
  if (!found) return std::nullopt;
  const std::string usual = text_of(found->ai_addr);
  // The library also reads "10.1" and "010.0.0.1" as addresses, which nobody means.
  if (found->ai_family == AF_INET && usual != text) return std::nullopt;
  return usual;
}

std::vector<std::string> resolve(const std::string& host) {
  std::vector<std::string> addresses;
  const AddressList found = look_up(host, 0, 0);
  for (const addrinfo* each = found.get(); each != nullptr; each = each->ai_next) {
    addresses.push_back(text_of(each->ai_addr));
  }
  return addresses;
}

bool is_own_address(const std::string& host) {
  // A bind would prove nothing, because cluster nodes often have ip_nonlocal_bind set.
  const std::vector<std::string> wanted = resolve(host);
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return false;
  bool found = false;
  for (const ifaddrs* each = first; each != nullptr && !found; each = each->ifa_next) {
    found = each->ifa_addr != nullptr && std::ranges::count(wanted, text_of(each->ifa_addr)) > 0;
  }
  ::freeifaddrs(first);
  return found;
}

base::Result<process::UniqueFd> bind_datagrams(const std::string& address, std::uint16_t port) {
  const std::string what = base::cat("use UDP port ", port, " of ", address);
  const AddressList found = look_up(address, port, 0);
  if (!found) return process::system_error(what, EADDRNOTAVAIL);
  process::UniqueFd socket(
      ::socket(found->ai_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket || ::bind(socket.get(), found->ai_addr, found->ai_addrlen) != 0) {
    return process::system_error(what, errno);
  }
  return socket;
}

base::Result<process::UniqueFd> listen_for_connections(const std::string& address,
                                                       std::uint16_t port) {
  const std::string what = base::cat("use TCP port ", port, " of ", address);
  const AddressList found = look_up(address, port, 0);
  if (!found) return process::system_error(what, EADDRNOTAVAIL);
  process::UniqueFd socket(
      ::socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  // An established connection may have the port.
  const int yes = 1;
  if (socket && ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
      ::bind(socket.get(), found->ai_addr, found->ai_addrlen) == 0 &&
      ::listen(socket.get(), SOMAXCONN) == 0)
    return socket;
  if (errno == EADDRINUSE) return process::UniqueFd();
  return process::system_error(what, errno);
}

base::Result<void> try_connection(const std::string& from, const std::string& to,
                                  std::uint16_t port) {
  constexpr timeval kPatience{.tv_sec = 5, .tv_usec = 0};
  const std::string what = base::cat("connect to port ", port, " of ", to);
  const AddressList own = look_up(from, 0, 0);
  const AddressList peer = look_up(to, port, 0);
  if (!own || !peer) return process::system_error(what, EADDRNOTAVAIL);
  const process::UniqueFd socket(::socket(own->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (socket &&
      ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &kPatience, sizeof kPatience) == 0 &&
      ::bind(socket.get(), own->ai_addr, own->ai_addrlen) == 0 &&
      ::connect(socket.get(), peer->ai_addr, peer->ai_addrlen) == 0)
    return {};
  return process::system_error(what, errno == EINPROGRESS ? ETIMEDOUT : errno);
}

base::Result<void> send_probe(const std::string& from, const std::string& to, std::uint16_t port) {
  const auto socket = bind_datagrams(from, 0);
  if (!socket) return socket.error();
  const AddressList peer = look_up(to, port, 0);
  if (peer &&
      ::sendto(socket->get(), from.data(), from.size(), 0, peer->ai_addr, peer->ai_addrlen) >= 0) {
    return {};
  }
  return process::system_error(base::cat("send from ", from, " to ", to), errno);
}

std::vector<std::string> received_probes(int socket) {
  std::vector<std::string> texts;
  std::array<char, NI_MAXHOST> buffer{};
  for (int count = 0; count < kMostDatagrams; ++count) {
    const ssize_t size = ::recv(socket, buffer.data(), buffer.size(), 0);
    if (size < 0) break;
    texts.emplace_back(buffer.data(), static_cast<std::size_t>(size));
  }
  return texts;
}

}  // namespace systole::crmd::machines
