#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "lib/daemon/event_loop.h"
#include "lib/history/feed.h"
#include "lib/history/frame_socket.h"

namespace systole::crmd {

/// The controller's end of the feed (lib/history/feed.h). It never blocks and never touches a disk,
/// and its memory is bounded, so the cluster does not depend on the recorder in any way.
class FeedServer {
 public:
  using Content = decltype(history::feed::Item::content);
  /// Returns the first item of a stream for the CIB as it is now; nothing while it is not valid.
  using Snapshot = std::function<std::optional<history::feed::Begin>()>;

  static constexpr std::size_t kBacklogMax = std::size_t{8} << 20U;

  /// `seed` is random. `loop` outlives this.
  FeedServer(daemon::EventLoop& loop, Snapshot snapshot, std::uint64_t seed,
             std::size_t backlog_max = kBacklogMax);
  /// Ends the stream, and sends as much as the socket takes.
  ~FeedServer();
  FeedServer(const FeedServer&) = delete;
  FeedServer& operator=(const FeedServer&) = delete;

  base::Result<void> listen(const std::string& path);

  /// Adds an item to the backlog, which is sent within 50 ms. If the backlog is full, the stream
  /// ends, and items are dropped until the recorder has taken the backlog.
  void add(Content content);
  /// Sends the backlog as soon as the current event is handled.
  void hurry();

  /// Begins a stream if there is none and one is possible. The CIB must not have changes for which
  /// add() has yet to be called.
  void begin_if_due();

 private:
  struct Entry {
    std::uint64_t sequence = 0;
    std::string bytes;
    std::size_t cost = 0;  ///< its share of backlog_bytes_
  };

  void append(Content content);
  void end_stream();
  void send();
  void accept();
  void on_receipt(std::string_view bytes);

  daemon::EventLoop& loop_;
  Snapshot snapshot_;
  std::size_t backlog_max_;
  std::uint64_t last_stream_;
  std::uint64_t stream_ = 0;  ///< 0 between streams
  std::uint64_t sequence_ = 0;
  bool overflowed_ = false;
  std::deque<Entry> backlog_;  ///< not acknowledged yet
  std::size_t backlog_bytes_ = 0;
  std::size_t sent_ = 0;  ///< entries of the backlog that the current connection has got
  process::UniqueFd listener_;
  daemon::Watch listening_;
  std::unique_ptr<history::FrameSocket> recorder_;
  daemon::Timer sending_;
  daemon::Timer resuming_;
};

}  // namespace systole::crmd
