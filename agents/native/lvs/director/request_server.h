#pragma once

#include <functional>
#include <map>
#include <string>

#include "agents/native/lvs/control/records.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/unique_fd.h"

namespace systole::lvs {

/// Serves the socket of control/channel.h without blocking, so that a client that has stopped
/// cannot delay a health check.
class RequestServer {
 public:
  /// Gets a request with at least one record.
  using Handler = std::function<base::Result<Records>(const Records& request)>;

  /// `loop` must outlive the server.
  RequestServer(daemon::EventLoop& loop, process::UniqueFd listener, Handler handler);

  base::Result<void> start();

 private:
  struct Connection {
    process::UniqueFd socket;
    daemon::Watch watch;
    daemon::Timer deadline;
    std::string text;  ///< the request so far, and then the unsent rest of the answer
    bool is_answering = false;
  };

  void accept_connection();
  /// Both return whether the connection stays open.
  bool read_request(Connection& connection);
  static bool write_answer(Connection& connection);

  daemon::EventLoop& loop_;
  process::UniqueFd listener_;
  Handler handler_;
  daemon::Watch watch_;
  daemon::Timer pause_;
  std::map<int, Connection> connections_;
};

}  // namespace systole::lvs
