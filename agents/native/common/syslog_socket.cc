#include "agents/native/common/syslog_socket.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <ctime>

#include "lib/process/unique_fd.h"

namespace systole::native {

void SyslogSocket::send(base::LogLevel level, std::string_view message) const {
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  localtime_r(&now, &local);
  std::array<char, 32> stamp{};
  const std::size_t size = std::strftime(stamp.data(), stamp.size(), "%b %e %T ", &local);
  // The format of RFC 3164, without the host name.
  const std::string line =
      base::cat("<", facility_ + static_cast<int>(level), ">", std::string_view(stamp.data(), size),
                tag_, "[", getpid(), "]: ", message);
  const sockaddr_un address{AF_UNIX, "/dev/log"};
  for (const int type : {SOCK_DGRAM, SOCK_STREAM}) {
    const process::UniqueFd fd(socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      continue;
    // In a stream, a null character ends the message.
    ::send(fd.get(), line.c_str(), line.size() + (type == SOCK_STREAM ? 1 : 0), MSG_NOSIGNAL);
    return;
  }
}

}  // namespace systole::native
