#include "agents/native/lvs/checks/socket_probe.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

#include "lib/process/unique_fd.h"

namespace systole::lvs {

int connect_to(int fd, const ipvs::Endpoint& target) {
  const auto bytes = target.address.bytes();
  if (target.address.is_ipv6()) {
    sockaddr_in6 address{};
    address.sin6_family = AF_INET6;
    address.sin6_port = htons(target.port);
    std::memcpy(&address.sin6_addr, bytes.data(), sizeof address.sin6_addr);
    return connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address);
  }
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(target.port);
  std::memcpy(&address.sin_addr, bytes.data(), sizeof address.sin_addr);
  return connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

namespace {

class SocketProbe final : public Probe {
 public:
  SocketProbe(const Check& check, process::UniqueFd socket, Done done)
      : check_(check), socket_(std::move(socket)), done_(std::move(done)) {}

  base::Result<void> watch(daemon::EventLoop& loop) {
    auto watch = loop.watch(socket_.get(), {.writable = true}, [this](daemon::Readiness) {
      if (std::optional<Verdict> verdict = progress()) {
        std::exchange(done_, nullptr)(*std::move(verdict));
      }
    });
    if (!watch) return watch.error();
    watch_ = *std::move(watch);
    return {};
  }

  Verdict at_timeout() const override {
    if (phase_ == Phase::kConnecting) return {Outcome::kFailed, "timed out while connecting"};
    if (is_udp() && check_.expect.empty()) return {};
    if (!answer_.empty()) return unexpected_answer(answer_);
    return {Outcome::kFailed, "timed out while waiting for an answer"};
  }

 private:
  enum class Phase { kConnecting, kSending, kReceiving };

  bool is_udp() const { return check_.kind == CheckKind::kUdp; }

  std::optional<Verdict> progress() {
    if (phase_ == Phase::kReceiving) return receive_answer();
    if (phase_ == Phase::kConnecting) {
      int error = 0;
      socklen_t size = sizeof error;
      if (getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
      if (error != 0) return verdict_for_error(error);
      phase_ = Phase::kSending;
    }
    return send_request();
  }

  std::optional<Verdict> send_request() {
    // A UDP check sends even an empty datagram, because only that can provoke an error.
    if (sent_ < check_.send.size() || is_udp()) {
      const ssize_t count =
          send(socket_.get(), check_.send.data() + sent_, check_.send.size() - sent_, MSG_NOSIGNAL);
      if (count < 0) return unless_transient(errno);
      sent_ += count;
      if (sent_ < check_.send.size()) return std::nullopt;
    }
    if (check_.expect.empty() && !is_udp()) return Verdict{};
    phase_ = Phase::kReceiving;
    watch_.set_interest({.readable = true});
    return std::nullopt;
  }

  std::optional<Verdict> receive_answer() {
    std::array<char, 65536> buffer;
    const ssize_t count = recv(socket_.get(), buffer.data(), buffer.size(), 0);
    if (count < 0) return unless_transient(errno);
    answer_.append(buffer.data(), count);
    if (matches_expectation(check_, answer_)) return Verdict{};
    if (is_udp() || count == 0 || answer_.size() >= kLongestAnswer) {
      return unexpected_answer(answer_);
    }
    return std::nullopt;
  }

  static std::optional<Verdict> unless_transient(int error) {
    if (error == EAGAIN || error == EINTR) return std::nullopt;
    return verdict_for_error(error);
  }

  const Check& check_;
  process::UniqueFd socket_;
  daemon::Watch watch_;  ///< after `socket_`, so that it ends before the socket is closed
  Done done_;
  Phase phase_ = Phase::kConnecting;
  std::size_t sent_ = 0;
  std::string answer_;
};

}  // namespace

StartedProbe start_socket_probe(daemon::EventLoop& loop, const Check& check, Probe::Done done) {
  const int type = check.kind == CheckKind::kUdp ? SOCK_DGRAM : SOCK_STREAM;
  process::UniqueFd fd(
      socket(check.target.address.family(), type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd || (connect_to(fd.get(), check.target) != 0 && errno != EINPROGRESS)) {
    return verdict_for_error(errno);
  }
  auto probe = std::make_unique<SocketProbe>(check, std::move(fd), std::move(done));
  if (const auto watched = probe->watch(loop); !watched) {
    return Verdict{Outcome::kInconclusive, watched.error().message};
  }
  return probe;
}

}  // namespace systole::lvs
