#include "agents/native/mirror/control/channel.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <thread>

#include "agents/native/common/small_file.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

// In the order of the enumerators.
constexpr auto kRequestWords = std::to_array<std::string_view>(
    {"ping", "promote", "write-alone", "consent", "hold", "release"});
constexpr auto kAnswerWords = std::to_array<std::string_view>({"yes", "no", "wait"});
constexpr Milliseconds kBetweenQuestions{50};

using Datagram = std::array<char, 64>;

sockaddr_un address_of(std::string_view mirror) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  run_path(mirror, "socket").copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

sockaddr* generic(sockaddr_un& address) {
  return reinterpret_cast<sockaddr*>(&address);
}

process::UniqueFd new_socket() {
  return process::UniqueFd(socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

base::Error watcher_error(std::string_view mirror, int number) {
  const std::string subject = base::cat("the watcher of the mirror ", mirror);
  if (number == EAGAIN) return {base::Errc::kTimeout, subject + " does not answer"};
  if (number != ENOENT && number != ECONNREFUSED) {
    return native::system_error("reach " + subject, number);
  }
  return {base::Errc::kNotConnected, subject + " is not running"};
}

}  // namespace

std::optional<Request> request_named(std::string_view word) {
  const auto* found = std::ranges::find(kRequestWords, word);
  if (found == kRequestWords.end()) return std::nullopt;
  return static_cast<Request>(found - kRequestWords.begin());
}

base::Result<process::UniqueFd> open_watcher_socket(std::string_view mirror) {
  sockaddr_un address = address_of(mirror);
  if (auto removed = native::remove_file(address.sun_path); !removed) return removed.error();
  process::UniqueFd fd = new_socket();
  if (fd && bind(fd.get(), generic(address), sizeof address) == 0) return fd;
  return native::system_error(base::cat("listen on ", address.sun_path), errno);
}

void serve_request(int socket, const std::function<Answer(Request)>& answer) {
  Datagram text{};
  sockaddr_un sender{};
  socklen_t size = sizeof sender;
  if (recvfrom(socket, text.data(), text.size() - 1, 0, generic(sender), &size) < 0) return;
  const std::optional<Request> request = request_named(text.data());
  const std::string_view word =
      kAnswerWords.at(static_cast<std::size_t>(request ? answer(*request) : Answer::kNo));
  sendto(socket, word.data(), word.size(), MSG_NOSIGNAL, generic(sender), size);
}

base::Result<Answer> ask_watcher(std::string_view mirror, Request request, Milliseconds timeout) {
  const process::UniqueFd fd = new_socket();
  sockaddr_un address = address_of(mirror);
  const std::string_view word = kRequestWords.at(static_cast<std::size_t>(request));
  // With only the family, the kernel chooses an address. It does so after connect(), so that no
  // other process can slip an answer in.
  if (!fd || connect(fd.get(), generic(address), sizeof address) != 0 ||
      bind(fd.get(), generic(address), sizeof address.sun_family) != 0 ||
      send(fd.get(), word.data(), word.size(), MSG_NOSIGNAL) < 0) {
    return watcher_error(mirror, errno);
  }
  pollfd ready{.fd = fd.get(), .events = POLLIN, .revents = 0};
  poll(&ready, 1, static_cast<int>(timeout.count()));
  Datagram text{};
  if (recv(fd.get(), text.data(), text.size() - 1, 0) < 0) return watcher_error(mirror, errno);
  const auto* found = std::ranges::find(kAnswerWords, std::string_view(text.data()));
  if (found == kAnswerWords.end()) return Answer::kNo;
  return static_cast<Answer>(found - kAnswerWords.begin());
}

base::Result<Answer> await_answer(std::string_view mirror, Request request, Milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (;;) {
    base::Result<Answer> answer = ask_watcher(mirror, request, timeout);
    if (!answer || *answer != Answer::kWait || std::chrono::steady_clock::now() > deadline) {
      return answer;
    }
    std::this_thread::sleep_for(kBetweenQuestions);
  }
}

}  // namespace systole::mirror
