#pragma once

#include <sys/socket.h>

#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "agents/remote/listener.h"
#include "lib/base/check.h"

namespace systole::remoted {

/// A peer of a listener in the same thread, which can send any bytes, inside TLS or not.
class RawPeer {
 public:
  RawPeer(daemon::EventLoop& loop, Listener& listener, const std::string& host = "peer")
      : loop_(loop) {
    std::array<int, 2> ends{};
    CHECK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) == 0);
    socket_ = process::UniqueFd(ends[0]);
    stream_ = remote::make_plain_stream(socket_.get());
    listener.adopt(process::UniqueFd(ends[1]), host);
    // The loop must also wake up for what only this side can go on with.
    watch_ = loop.watch(socket_.get(), {.readable = true}, [](daemon::Readiness) {}).value();
  }

  /// Returns whether the handshake succeeds.
  bool start_tls(const remote::Tls& tls) {
    stream_ = tls.make_stream(socket_.get()).value();
    bool established = false;
    wait([&] {
      const auto step = stream_->handshake();
      established = step && !step->has_value();
      return established || !step;
    });
    return established;
  }

  /// Stops early if the listener closes the connection.
  void write(std::string_view bytes) {
    wait([&] {
      read();
      while (!bytes.empty()) {
        const auto sent = stream_->write(bytes);
        if (!sent) return true;
        bytes.remove_prefix(sent->bytes);
        if (sent->wait) return false;
      }
      return true;
    });
  }

  void end_output() { shutdown(socket_.get(), SHUT_WR); }

  /// Reads what has come, and returns whether the listener has closed the connection.
  bool read() {
    std::array<char, remote::Stream::kReadSize> buffer{};
    while (!closed_) {
      const auto got = stream_->read(buffer);
      closed_ = !got || got->ended;
      if (closed_ || got->wait) break;
      received_.append(buffer.data(), got->bytes);
    }
    if (closed_) watch_.cancel();
    return closed_;
  }

  bool wait_until_closed() {
    return wait([this] { return read(); });
  }

  const std::string& received() const { return received_; }

 private:
  bool wait(const std::function<bool()>& step) {
    bool done = false;
    return loop_.run_until([&] { return done = done || step(); }, std::chrono::seconds(30));
  }

  daemon::EventLoop& loop_;
  process::UniqueFd socket_;
  std::unique_ptr<remote::Stream> stream_;
  std::string received_;
  bool closed_ = false;
  daemon::Watch watch_;
};

}  // namespace systole::remoted
