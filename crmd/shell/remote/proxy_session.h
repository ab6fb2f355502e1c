#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "lib/daemon/event_loop.h"
#include "lib/ipc/client.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd {

/// One client on a remote node, in its place at a daemon of this node. The daemon answers on a
/// channel that wakes no event loop, and may be this very process: a thread of its own waits for
/// it.
class ProxySession {
 public:
  /// Called from `loop`.
  struct Handlers {
    std::function<void(std::int32_t request, const std::string& text)> on_response;
    std::function<void(const std::string& text)> on_event;
    std::function<void()> on_end;  ///< the last call: this may be destroyed, though not in the call
  };

  /// `loop` outlives this.
  ProxySession(daemon::EventLoop& loop, std::string service, Handlers handlers);
  /// Short, once on_end was called; else it may take a moment.
  ~ProxySession();
  ProxySession(const ProxySession&) = delete;
  ProxySession& operator=(const ProxySession&) = delete;

  void request(std::int32_t id, bool expects_response, std::string text);

  /// on_end follows.
  void end();

 private:
  struct Request {
    std::int32_t id = 0;
    bool expects_response = false;
    std::string text;
  };

  void run();
  bool wait(ipc::Client& client);
  bool pass_on(ipc::Client& client, const Request& request);
  bool pass_events(ipc::Client& client);
  void wake();
  template <typename Call>
  void post(Call call);

  daemon::EventLoop& loop_;
  std::string service_;
  Handlers handlers_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  const std::weak_ptr<bool> watched_ = alive_;  ///< for the thread
  process::UniqueFd wake_;
  std::mutex mutex_;  ///< of the three that follow
  std::deque<Request> requests_;
  ipc::Client* client_ = nullptr;  ///< while connected
  bool ending_ = false;
  std::thread thread_;  ///< last: it uses the others
};

}  // namespace systole::crmd
