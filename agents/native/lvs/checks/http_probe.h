#pragma once

#include <map>

#include "agents/native/lvs/checks/probe.h"
#include "lib/daemon/event_loop.h"

namespace systole::lvs {

/// Runs HTTP and HTTPS checks in parallel, with libcurl's multi interface on an event loop. Each
/// check opens a new connection, uses no proxy and follows no redirect.
class HttpProbes {
 public:
  /// `loop` must outlive this object, and this object must outlive its probes.
  explicit HttpProbes(daemon::EventLoop& loop);
  ~HttpProbes();
  HttpProbes(const HttpProbes&) = delete;
  HttpProbes& operator=(const HttpProbes&) = delete;

  /// `check` must outlive the probe.
  StartedProbe start(const Check& check, Probe::Done done);

 private:
  static int on_socket(void* easy, int fd, int what, void* self, void* unused);
  static int on_timer(void* multi, long milliseconds, void* self);
  void drive(int fd, int events);

  daemon::EventLoop& loop_;
  void* multi_ = nullptr;  ///< CURLM*
  std::map<int, daemon::Watch> watches_;
  daemon::Timer timer_;
};

}  // namespace systole::lvs
