#pragma once

#include <functional>
#include <list>
#include <memory>
#include <string>

#include "lib/history/frame_socket.h"

namespace systole::observer::follow {

/// The socket at which root's commands reach the follower.
class CommandSocket {
 public:
  using Handler = std::function<std::string(std::string_view request)>;

  /// Logs a failure. The commands then find no observer.
  CommandSocket(daemon::EventLoop& loop, Handler handler);

 private:
  void accept();

  daemon::EventLoop& loop_;
  Handler handler_;
  process::UniqueFd listener_;
  daemon::Watch watch_;
  std::list<std::unique_ptr<history::FrameSocket>> clients_;
};

/// The answer of this node's daemon, or a refusal in the same format.
std::string ask_follower(std::string_view request);

}  // namespace systole::observer::follow
