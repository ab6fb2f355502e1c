#pragma once

#include <sys/socket.h>
#include <sys/un.h>

#include <string>

#include "crmd/dashboard/actions/channel.h"

namespace systole::crmd::dashboard {

/// The server's way to the broker. Thread-safe.
class BrokerLink {
 public:
  /// Root starts a broker of its own, which serves `server_user` and ends with this object. Other
  /// users get the broker of systole-actions.socket.
  static base::Result<BrokerLink> open(const std::string& server_user);

  /// A new connection, whose other end belongs to root.
  base::Result<Channel> connect() const;

 private:
  sockaddr_un address_{};
  socklen_t address_size_ = sizeof address_;
  process::UniqueFd lifeline_;
};

}  // namespace systole::crmd::dashboard
