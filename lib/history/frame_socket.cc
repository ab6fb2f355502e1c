#include "lib/history/frame_socket.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>

#include "lib/base/strings.h"

namespace systole::history {
namespace {

using base::Errc;

constexpr char kFrameVersion = 1;
constexpr std::size_t kHeaderSize = 5;
constexpr std::size_t kReadSize = std::size_t{64} << 10U;

void append_frame(std::string& out, std::string_view message) {
  out.push_back(kFrameVersion);
  for (unsigned shift = 0; shift < 32; shift += 8) {
    out.push_back(static_cast<char>(message.size() >> shift));
  }
  out.append(message);
}

/// The size of the message that `input` begins with; nothing while it is incomplete.
base::Result<std::optional<std::size_t>> complete_message(std::string_view input,
                                                          std::size_t message_max) {
  if (input.size() < kHeaderSize) return std::optional<std::size_t>();
  std::size_t size = 0;
  for (std::size_t i = kHeaderSize - 1; i > 0; --i) {
    size = size << 8U | static_cast<unsigned char>(input[i]);
  }
  if (input.front() != kFrameVersion || size > message_max) {
    return {Errc::kProtocol, "received a frame that is malformed or too large"};
  }
  return input.size() - kHeaderSize >= size ? std::optional(size) : std::nullopt;
}

/// Appends to `input`. Returns the number of bytes, 0 if there are none yet, or -1 at the end.
ssize_t receive(int fd, std::string& input) {
  std::array<char, kReadSize> buffer;
  const ssize_t count = recv(fd, buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return 0;
  if (count <= 0) return -1;
  input.append(buffer.data(), static_cast<std::size_t>(count));
  return count;
}

base::Error socket_error(std::string_view attempt, const std::string& path) {
  const int number = errno;
  return {number == EACCES ? Errc::kPermission : Errc::kNotConnected,
          base::cat("cannot ", attempt, " ", path, ": ", std::strerror(number))};
}

template <typename Call>
base::Result<process::UniqueFd> open_socket(const std::string& path, std::string_view attempt,
                                            Call call) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) {
    return {Errc::kInvalidArgument, base::cat("the socket path ", path, " is too long")};
  }
  path.copy(address.sun_path, path.size());
  process::UniqueFd fd(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd || call(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    return socket_error(attempt, path);
  }
  return fd;
}

}  // namespace

base::Result<process::UniqueFd> listen_at(const std::string& path, mode_t mode) {
  unlink(path.c_str());
  auto fd = open_socket(path, "listen at", ::bind);
  if (fd && (chmod(path.c_str(), mode) != 0 || listen(fd->get(), SOMAXCONN) != 0)) {
    return socket_error("listen at", path);
  }
  return fd;
}

base::Result<process::UniqueFd> connect_to(const std::string& path) {
  return open_socket(path, "connect to", ::connect);
}

bool send_frame(int fd, std::string_view message) {
  std::string frame;
  append_frame(frame, message);
  return ::send(fd, frame.data(), frame.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(frame.size());
}

base::Result<std::string> exchange(int fd, std::string_view request,
                                   std::chrono::milliseconds limit) {
  if (!send_frame(fd, request)) return {Errc::kNotConnected, "the recorder closed the connection"};
  std::string input;
  for (;;) {
    pollfd wanted{fd, POLLIN, 0};
    if (poll(&wanted, 1, static_cast<int>(limit.count())) == 0) {
      return {Errc::kTimeout, "the recorder does not answer"};
    }
    if (receive(fd, input) < 0) return {Errc::kNotConnected, "the recorder closed the connection"};
    const auto size = complete_message(input, kFrameMax);
    if (!size) return size.error();
    if (*size) return input.substr(kHeaderSize, **size);
  }
}

base::Result<std::unique_ptr<FrameSocket>> FrameSocket::attach(daemon::EventLoop& loop,
                                                               process::UniqueFd fd,
                                                               Handlers handlers,
                                                               std::size_t message_max) {
  std::unique_ptr<FrameSocket> socket(
      new FrameSocket(std::move(fd), std::move(handlers), message_max));
  auto watch =
      loop.watch(socket->fd_.get(), {.readable = true},
                 [self = socket.get()](daemon::Readiness ready) { self->on_ready(ready); });
  if (!watch) return watch.error();
  socket->watch_ = std::move(*watch);
  return socket;
}

void FrameSocket::queue(std::string_view message) {
  append_frame(output_, message);
}

void FrameSocket::flush() {
  while (waiting_bytes() > 0) {
    const ssize_t count =
        ::send(fd_.get(), output_.data() + written_, waiting_bytes(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) break;
    // After an error the loop reports the hang-up, once the input has been read.
    written_ = count < 0 ? output_.size() : written_ + static_cast<std::size_t>(count);
  }
  if (waiting_bytes() == 0) {
    std::string().swap(output_);
    written_ = 0;
  }
  const bool wants = waiting_bytes() > 0;
  if (std::exchange(wants_to_write_, wants) != wants && watch_.active()) {
    watch_.set_interest({.readable = true, .writable = wants});
  }
}

void FrameSocket::on_ready(daemon::Readiness ready) {
  const std::shared_ptr<bool> alive = alive_;
  if (ready.writable) {
    flush();
    if (const auto drained = handlers_.on_drained; drained && waiting_bytes() == 0) drained();
  }
  if (*alive && (ready.readable || ready.hang_up || ready.error)) read_some();
}

void FrameSocket::read_now() {
  while (watch_.active() && read_some()) {
    // read_some() returns false when this object is gone, so the condition is not evaluated then.
  }
}

bool FrameSocket::read_some() {
  const ssize_t count = receive(fd_.get(), input_);
  if (count < 0) close();
  if (count <= 0) return false;
  const std::shared_ptr<bool> alive = alive_;
  const auto deliver = handlers_.on_message;
  // A handler may destroy this object, and with it input_.
  std::string input = std::exchange(input_, {});
  std::string_view rest = input;
  for (;;) {
    const auto size = complete_message(rest, message_max_);
    if (!size) {
      close();
      return false;
    }
    if (!*size) break;
    deliver(rest.substr(kHeaderSize, **size));
    if (!*alive) return false;
    rest.remove_prefix(kHeaderSize + **size);
  }
  input_ = rest.size() == input.size() ? std::move(input) : std::string(rest);
  return true;
}

void FrameSocket::close() {
  watch_.cancel();
  if (const auto closed = handlers_.on_closed) closed();
}

}  // namespace systole::history
