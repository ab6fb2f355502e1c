#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/unique_fd.h"

/// Messages over Unix stream sockets. Each frame is a version byte, a length of four bytes (little
/// endian), and the message.
namespace systole::history {

/// The largest message: a CIB of the largest size, with room for the fields around it.
inline constexpr std::size_t kFrameMax = (std::size_t{256} << 20U) + 4096;

/// Listens without blocking. A socket file that is left over is replaced.
base::Result<process::UniqueFd> listen_at(const std::string& path, mode_t mode);

/// Connects without waiting; the descriptor does not block. Errors: kPermission, kNotConnected.
base::Result<process::UniqueFd> connect_to(const std::string& path);

/// Sends a message that is smaller than the buffer of a socket. False if the peer has gone.
bool send_frame(int fd, std::string_view message);

/// Sends `request` and waits for one frame. Errors: kTimeout, kNotConnected, kProtocol.
base::Result<std::string> exchange(int fd, std::string_view request,
                                   std::chrono::milliseconds limit);

/// A connection on an event loop. It never blocks.
class FrameSocket {
 public:
  /// Handlers are called from the loop and may destroy the socket.
  struct Handlers {
    std::function<void(std::string_view message)> on_message{};
    /// The peer has gone, or sent a frame that is malformed or too large. Nothing follows.
    std::function<void()> on_closed{};
    /// Everything that had to wait was written.
    std::function<void()> on_drained{};
  };

  /// `message_max` bounds the messages that the peer may send.
  static base::Result<std::unique_ptr<FrameSocket>> attach(daemon::EventLoop& loop,
                                                           process::UniqueFd fd, Handlers handlers,
                                                           std::size_t message_max = kFrameMax);
  ~FrameSocket() { *alive_ = false; }
  FrameSocket(const FrameSocket&) = delete;
  FrameSocket& operator=(const FrameSocket&) = delete;

  /// Adds a message to the output without writing it yet.
  void queue(std::string_view message);
  /// Writes as much of the output as the socket takes; the rest follows from the loop.
  void flush();
  void send(std::string_view message) {
    queue(message);
    flush();
  }
  std::size_t waiting_bytes() const { return output_.size() - written_; }

  /// Handles what the peer has sent so far, as the loop would.
  void read_now();

 private:
  FrameSocket(process::UniqueFd fd, Handlers handlers, std::size_t message_max)
      : fd_(std::move(fd)), handlers_(std::move(handlers)), message_max_(message_max) {}

  void on_ready(daemon::Readiness ready);
  /// Reads once and delivers the complete frames. Returns whether more may be read right away.
  bool read_some();
  void close();

  process::UniqueFd fd_;
  Handlers handlers_;
  std::size_t message_max_;
  daemon::Watch watch_;
  std::string input_;
  std::string output_;
  std::size_t written_ = 0;
  bool wants_to_write_ = false;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace systole::history
