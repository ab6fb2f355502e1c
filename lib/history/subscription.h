#pragma once

#include <functional>
#include <memory>

#include "lib/daemon/event_loop.h"
#include "lib/history/paths.h"

namespace systole::history {

class FrameSocket;

/// Tells a client when the history has changed. It sleeps while the recorder is idle, and tries to
/// connect every second while the recorder is away.
class Subscription {
 public:
  /// `changed` is called from `loop` after events were added, and after each new connection.
  Subscription(daemon::EventLoop& loop, std::function<void()> changed, Paths paths = {});
  ~Subscription();
  Subscription(const Subscription&) = delete;
  Subscription& operator=(const Subscription&) = delete;

  bool connected() const { return socket_ != nullptr; }

 private:
  void connect();
  void retry();

  daemon::EventLoop& loop_;
  std::function<void()> changed_;
  Paths paths_;
  std::unique_ptr<FrameSocket> socket_;
  daemon::Timer retry_;
};

}  // namespace systole::history
