#include "crmd/dashboard/actions/broker_link.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "lib/base/strings.h"
#include "lib/cli/command.h"
#include "lib/ipc/credentials.h"
#include "lib/process/file.h"
#include "lib/process/spawn.h"

namespace systole::crmd::dashboard {

base::Result<BrokerLink> BrokerLink::open(const std::string& server_user) {
  BrokerLink link;
  link.address_.sun_family = AF_UNIX;
  if (::geteuid() != 0) {
    std::string_view(kBrokerSocket).copy(link.address_.sun_path, sizeof link.address_.sun_path - 1);
    return link;
  }
  // Without a path, the kernel chooses an abstract name.
  auto* address = reinterpret_cast<sockaddr*>(&link.address_);
  const process::UniqueFd listener(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0));
  std::array<int, 2> ends{};
  if (!listener || ::bind(listener.get(), address, sizeof(sa_family_t)) != 0 ||
      ::listen(listener.get(), SOMAXCONN) != 0 ||
      ::getsockname(listener.get(), address, &link.address_size_) != 0 ||
      ::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return process::system_error("create the broker's socket", errno);
  }
  const process::UniqueFd input(ends[0]);
  link.lifeline_ = process::UniqueFd(ends[1]);
  // In a session of its own, Ctrl-C does not interrupt an action.
  process::Command command{.argv = {cli::helper_path("systole-action-broker"), server_user},
                           .leads = process::Leads::kSession};
  if (const char* service = std::getenv("CIB_pam_service"); service != nullptr) {
    command.environment.push_back(base::cat("CIB_pam_service=", service));
  }
  const auto started =
      process::spawn(command, {input.get(), STDERR_FILENO, STDERR_FILENO, listener.get()});
  if (!started) return started.error();
  return link;
}

base::Result<Channel> BrokerLink::connect() const {
  process::UniqueFd socket(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket ||
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address_), address_size_) != 0) {
    return {
        base::Errc::kNotConnected,
        base::cat("cannot reach the broker that checks passwords (", std::strerror(errno), "); ",
                  lifeline_ ? "restart the dashboard"
                            : "run systemctl enable --now systole-actions.socket")};
  }
  // Anybody could take the abstract name of a broker that has died.
  const auto peer = ipc::peer_credentials(socket.get());
  if (!peer || peer->uid != 0) {
    return {base::Errc::kPermission, "the broker's socket does not belong to root"};
  }
  return Channel(std::move(socket));
}

}  // namespace systole::crmd::dashboard
