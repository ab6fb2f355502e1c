#include "lib/history/subscription.h"

#include <utility>

#include "lib/history/frame_socket.h"
#include "lib/history/query_protocol.h"

namespace systole::history {

Subscription::Subscription(daemon::EventLoop& loop, std::function<void()> changed, Paths paths)
    : loop_(loop), changed_(std::move(changed)), paths_(std::move(paths)) {
  retry_ = loop_.call_after({}, [this] { connect(); });
}

Subscription::~Subscription() = default;

void Subscription::connect() {
  auto fd = connect_to(paths_.query_socket());
  if (!fd) return retry();
  auto socket = FrameSocket::attach(
      loop_, std::move(*fd),
      {.on_message = [this](std::string_view) { changed_(); }, .on_closed = [this] { retry(); }});
  if (!socket) return retry();
  socket_ = std::move(*socket);
  // The recorder confirms with a first notification, so no change can fall between the two.
  socket_->send(encode(ask::Request(ask::Subscribe{})));
}

void Subscription::retry() {
  socket_.reset();
  retry_ = loop_.call_after(std::chrono::seconds(1), [this] { connect(); });
}

}  // namespace systole::history
