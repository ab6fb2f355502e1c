#include "agents/native/lvs/control/channel.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cerrno>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

using process::UniqueFd;

/// Calls bind() or connect() with the address of the checker's socket. Returns 0 or an errno.
int with_address(int fd, const RunFiles& files, int (*call)(int, const sockaddr*, socklen_t)) {
  const UniqueFd directory(open(files.directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!directory) return errno;
  // The directory's own path may be too long for a socket address.
  const std::string path = base::cat("/proc/self/fd/", directory.get(), "/", files.socket_name());
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  return call(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 ? 0 : errno;
}

base::Error channel_error(int number) {
  if (number == EAGAIN) return {base::Errc::kTimeout, "the health checker does not answer"};
  if (number == ENOENT || number == ECONNREFUSED || number == ECONNRESET || number == EPIPE) {
    return {base::Errc::kNotConnected, "the health checker is not running"};
  }
  return native::system_error("reach the health checker", number);
}

base::Result<std::string> exchange_text(int fd, std::string_view request) {
  while (!request.empty()) {
    const ssize_t count = send(fd, request.data(), request.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) return channel_error(errno);
    if (count > 0) request.remove_prefix(count);
  }
  shutdown(fd, SHUT_WR);
  std::string answer;
  std::array<char, 65536> buffer;
  while (true) {
    const ssize_t count = recv(fd, buffer.data(), buffer.size(), 0);
    if (count == 0 && answer.empty()) return channel_error(ECONNRESET);
    if (count == 0) return answer;
    if (count < 0 && errno != EINTR) return channel_error(errno);
    if (count > 0) answer.append(buffer.data(), count);
  }
}

}  // namespace

base::Result<UniqueFd> listen_for_requests(const RunFiles& files) {
  const std::string path = base::cat(files.directory, "/", files.socket_name());
  if (auto removed = native::remove_file(path); !removed) return removed.error();
  UniqueFd fd(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  int error = fd ? with_address(fd.get(), files, bind) : errno;
  if (error == 0 && listen(fd.get(), SOMAXCONN) != 0) error = errno;
  if (error != 0) return native::system_error("listen on " + path, error);
  return fd;
}

base::Result<Records> ask_checker(const RunFiles& files, const Records& request,
                                  base::Milliseconds timeout) {
  const UniqueFd fd(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!fd) return channel_error(errno);
  const timeval limit{.tv_sec = timeout.count() / 1000,
                      .tv_usec = timeout.count() % 1000 * 1000 + 1};
  setsockopt(fd.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  setsockopt(fd.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  if (const int error = with_address(fd.get(), files, connect)) return channel_error(error);
  const auto text = exchange_text(fd.get(), encode_records(request));
  if (!text) return text.error();
  auto answer = decode_records(*text);
  if (!answer) {
    return {answer.error().code,
            "cannot read the health checker's answer: " + answer.error().message};
  }
  if (answer->empty() || answer->front()[0] != "error" || answer->front().size() < 3) return answer;
  const Record& error = answer->front();
  return {error[1] == "unsupported" ? base::Errc::kUnsupported : base::Errc::kIo, error[2]};
}

std::string encode_answer(const base::Result<Records>& answer) {
  if (answer) return encode_records(*answer);
  const bool unsupported = answer.error().code == base::Errc::kUnsupported;
  return encode_records(
      {{"error", unsupported ? "unsupported" : "failed", answer.error().message}});
}

}  // namespace systole::lvs
