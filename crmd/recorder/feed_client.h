#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "lib/daemon/event_loop.h"
#include "lib/history/feed.h"
#include "lib/history/frame_socket.h"

namespace systole::recorder {

/// The recorder's end of the feed. It connects again whenever the controller is away.
class FeedClient {
 public:
  /// Handlers may call disconnect().
  struct Handlers {
    std::function<void(std::span<const history::feed::Item>)> on_items;
    std::function<void()> on_lost;  ///< after the last items of the connection
  };

  FeedClient(daemon::EventLoop& loop, std::string path, Handlers handlers)
      : loop_(loop), path_(std::move(path)), handlers_(std::move(handlers)) {}

  void connect();
  /// The controller keeps what was not acknowledged, and sends it again after connect().
  void disconnect();
  void acknowledge(const history::feed::Receipt& receipt);
  /// Delivers everything that the controller has sent.
  void drain();

 private:
  void on_message(std::string_view bytes);
  void on_closed();
  void deliver();

  daemon::EventLoop& loop_;
  std::string path_;
  Handlers handlers_;
  std::unique_ptr<history::FrameSocket> socket_;
  std::vector<history::feed::Item> items_;
  std::size_t item_bytes_ = 0;
  daemon::Timer delivery_;
  daemon::Timer retry_;
};

}  // namespace systole::recorder
