#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "lib/cib/access.h"
#include "lib/daemon/event_loop.h"
#include "lib/history/frame_socket.h"
#include "lib/history/query_protocol.h"

namespace systole::recorder {

/// The socket on which users ask the recorder. It admits the same users as the other daemons do.
/// Connections and their buffers are bounded.
class QueryServer {
 public:
  struct Handlers {
    std::function<base::Result<history::ask::Reply>(const cib::Subject&,
                                                    const history::ask::Request&)>
        answer;
    std::function<void()> check;  ///< a privileged client found the database damaged
  };

  QueryServer(daemon::EventLoop& loop, Handlers handlers)
      : loop_(loop), handlers_(std::move(handlers)) {}

  base::Result<void> listen(const std::string& path);

  /// Tells the subscribers that events were added.
  void notify();

 private:
  struct Client {
    uid_t uid = 0;
    bool subscribed = false;
    std::unique_ptr<history::FrameSocket> socket{};
  };

  void accept();
  void on_request(std::uint64_t id, std::string_view bytes);

  daemon::EventLoop& loop_;
  Handlers handlers_;
  process::UniqueFd listener_;
  daemon::Watch listening_;
  std::map<std::uint64_t, Client> clients_;
  std::uint64_t last_id_ = 0;
};

}  // namespace systole::recorder
