#include "lib/process/questions.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <array>
#include <cerrno>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::process {
namespace {

using Datagram = std::array<char, 256>;

sockaddr_un socket_address(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

sockaddr* generic(sockaddr_un& address) {
  return reinterpret_cast<sockaddr*>(&address);
}

UniqueFd datagram_socket() {
  return UniqueFd(socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

base::Error question_error(std::string_view subject, int number) {
  if (number == EAGAIN) return {base::Errc::kTimeout, base::cat(subject, " does not answer")};
  if (number != ENOENT && number != ECONNREFUSED)
    return system_error(base::cat("reach ", subject), number);
  return {base::Errc::kNotConnected, base::cat(subject, " is not running")};
}

}  // namespace

base::Result<UniqueFd> listen_for_questions(const std::string& path) {
  sockaddr_un address = socket_address(path);
  // If this fails for a reason that matters, bind() reports it.
  unlink(address.sun_path);
  UniqueFd fd = datagram_socket();
  if (fd && bind(fd.get(), generic(address), sizeof address) == 0) return fd;
  return system_error("listen on " + path, errno);
}

void answer_question(int socket, const std::function<std::string_view(std::string_view)>& answer) {
  Datagram text{};
  sockaddr_un sender{};
  socklen_t size = sizeof sender;
  if (recvfrom(socket, text.data(), text.size() - 1, 0, generic(sender), &size) < 0) return;
  const std::string_view word = answer(text.data());
  sendto(socket, word.data(), word.size(), MSG_NOSIGNAL, generic(sender), size);
}

base::Result<std::string> ask_question(const std::string& path, std::string_view subject,
                                       std::string_view question,
                                       std::chrono::milliseconds timeout) {
  const UniqueFd fd = datagram_socket();
  sockaddr_un address = socket_address(path);
  // With only the family, the kernel chooses an address. It does so after connect(), so that no
  // other process can slip an answer in.
  if (!fd || connect(fd.get(), generic(address), sizeof address) != 0 ||
      bind(fd.get(), generic(address), sizeof address.sun_family) != 0 ||
      send(fd.get(), question.data(), question.size(), MSG_NOSIGNAL) < 0) {
    return question_error(subject, errno);
  }
  pollfd ready{.fd = fd.get(), .events = POLLIN, .revents = 0};
  poll(&ready, 1, static_cast<int>(timeout.count()));
  Datagram text{};
  if (recv(fd.get(), text.data(), text.size() - 1, 0) < 0) return question_error(subject, errno);
  return std::string(text.data());
}

}  // namespace systole::process
