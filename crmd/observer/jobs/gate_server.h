#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string_view>

#include "lib/daemon/event_loop.h"
#include "lib/process/unique_fd.h"

namespace systole::observer {

/// The socket of core/gate_protocol.h. Every user may connect.
class GateServer {
 public:
  /// Must lead to one call of answer() with the ticket, at once or later.
  using Handler = std::function<void(std::uint64_t ticket, uid_t user, std::string_view request)>;

  GateServer(daemon::EventLoop& loop, Handler handler)
      : loop_(loop), handler_(std::move(handler)) {}

  base::Result<void> listen();
  /// Ignores a ticket whose connection has ended.
  void answer(std::uint64_t ticket, std::string_view text);

 private:
  struct Connection {
    uid_t user = 0;
    process::UniqueFd socket{};
    daemon::Watch watch{};
  };

  void accept_one();
  void read_request(std::uint64_t ticket);

  daemon::EventLoop& loop_;
  Handler handler_;
  process::UniqueFd listener_;
  daemon::Watch watch_;
  std::map<std::uint64_t, Connection> connections_;
  std::uint64_t last_ticket_ = 0;
};

}  // namespace systole::observer
