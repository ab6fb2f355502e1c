#pragma once

#include <string>

#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd::dashboard {

struct Listener {
  process::UniqueFd socket;
  std::string host;  ///< for a URL; the host name if the socket listens on all addresses
  std::string port;
  bool loopback = false;
};

/// Listens on "ADDRESS:PORT" or "[ADDRESS]:PORT"; port 0 picks a free one. A socket that was passed
/// as sd_listen_fds(3) describes is used instead.
base::Result<Listener> open_listener(const std::string& address);

std::string host_name();

}  // namespace systole::crmd::dashboard
