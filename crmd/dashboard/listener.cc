#include "crmd/dashboard/listener.h"

#include <fcntl.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/utsname.h>
#include <systemd/sd-daemon.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <memory>

#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

base::Result<process::UniqueFd> bind_socket(const std::string& address) {
  const base::Error malformed{
      base::Errc::kUsage,
      base::cat("--listen '", address, "' is not an IP address with a port, such as ",
                "127.0.0.1:9664 or [::1]:9664")};
  const std::size_t colon = address.rfind(':');
  if (colon == std::string::npos) return malformed;
  std::string host = address.substr(0, colon);
  const std::string port = address.substr(colon + 1);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host == "localhost") host = "127.0.0.1";
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (!base::parse_integer<std::uint16_t>(port) ||
      getaddrinfo(host.c_str(), port.c_str(), &hints, &found) != 0) {
    return malformed;
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, freeaddrinfo);
  process::UniqueFd fd(socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  if (!fd || setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      bind(fd.get(), found->ai_addr, found->ai_addrlen) != 0 || listen(fd.get(), SOMAXCONN) != 0) {
    return {base::Errc::kIo, base::cat("cannot listen on ", address, ": ", std::strerror(errno),
                                       "; choose another address with --listen")};
  }
  return fd;
}

base::Result<Listener> describe_socket(process::UniqueFd fd) {
  sockaddr_storage storage{};
  auto* bound = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  std::array<char, NI_MAXHOST> numeric{};
  std::array<char, NI_MAXSERV> port{};
  if (sd_is_socket_inet(fd.get(), AF_UNSPEC, SOCK_STREAM, 1, 0) <= 0 ||
      getsockname(fd.get(), bound, &size) != 0 || fcntl(fd.get(), F_SETFL, O_NONBLOCK) != 0 ||
      getnameinfo(bound, size, numeric.data(), numeric.size(), port.data(), port.size(),
                  NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
    return {base::Errc::kInvalidArgument, "the passed socket is not a listening TCP socket"};
  }
  std::string host = numeric.data();
  const bool loopback = host.starts_with("127.") || host == "::1";
  if (host == "0.0.0.0" || host == "::") {
    host = host_name();
  } else if (storage.ss_family == AF_INET6) {
    host = base::cat("[", host, "]");
  }
  return Listener{std::move(fd), host, port.data(), loopback};
}

}  // namespace

base::Result<Listener> open_listener(const std::string& address) {
  if (sd_listen_fds(1) > 0) return describe_socket(process::UniqueFd(SD_LISTEN_FDS_START));
  auto fd = bind_socket(address);
  if (!fd) return fd.error();
  return describe_socket(*std::move(fd));
}

std::string host_name() {
  utsname names{};
  uname(&names);
  return names.nodename;
}

}  // namespace systole::crmd::dashboard
