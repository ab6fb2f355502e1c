#include "crmd/tickler/sender.h"

#include <linux/filter.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "crmd/tickler/core/segment.h"
#include "crmd/tickler/kernel_tables.h"
#include "lib/base/log.h"
#include "lib/process/file.h"

namespace systole::tickler {
namespace {

constexpr int kBurstSize = 250;
/// From the beginning of one burst to that of the next. Most clients need only the first variant,
/// so the others leave the processor to the service.
constexpr std::chrono::milliseconds kFirstVariantInterval{1};
constexpr std::chrono::milliseconds kLaterVariantInterval{10};
/// The event loop gets a turn after this time.
constexpr std::chrono::milliseconds kLongestSending{100};
/// The time for the answers, which a strict firewall accepts only while it tracks the tickle.
constexpr std::chrono::milliseconds kAnswerTime{300};
/// A tickle for a neighbour that does not answer stays in the buffer for seconds. Many of those
/// must not keep the others from being sent.
constexpr int kSendBufferSize = 32 << 20;

/// An address without a port, for a raw socket.
class RawAddress {
 public:
  RawAddress(const Address& address, int link) {
    if (address.is_ipv4()) {
      ipv4_.sin_family = AF_INET;
      std::memcpy(&ipv4_.sin_addr, address.bytes().data(), sizeof ipv4_.sin_addr);
      return;
    }
    ipv6_.sin6_family = AF_INET6;
    std::memcpy(&ipv6_.sin6_addr, address.bytes().data(), sizeof ipv6_.sin6_addr);
    // The kernel uses this only for a link-local address.
    ipv6_.sin6_scope_id = static_cast<std::uint32_t>(link);
  }

  int family() const { return ipv4_.sin_family == AF_INET ? AF_INET : AF_INET6; }
  const sockaddr* get() const {
    return family() == AF_INET ? reinterpret_cast<const sockaddr*>(&ipv4_)
                               : reinterpret_cast<const sockaddr*>(&ipv6_);
  }
  socklen_t size() const { return family() == AF_INET ? sizeof ipv4_ : sizeof ipv6_; }

 private:
  sockaddr_in ipv4_{};
  sockaddr_in6 ipv6_{};
};

base::Result<process::UniqueFd> open_raw_socket(const RawAddress& source) {
  process::UniqueFd raw(
      socket(source.family(), SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_TCP));
  // The socket would otherwise queue a copy of each segment that the address receives.
  sock_filter drop_all = {BPF_RET | BPF_K, 0, 0, 0};
  const sock_fprog program{1, &drop_all};
  if (!raw || setsockopt(raw.get(), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) != 0 ||
      bind(raw.get(), source.get(), source.size()) != 0)
    return process::system_error("open a socket to reset connections", errno);
  // In a container, only the second option is permitted, and its size is limited.
  for (const int option : {SO_SNDBUFFORCE, SO_SNDBUF}) {
    if (setsockopt(raw.get(), SOL_SOCKET, option, &kSendBufferSize, sizeof kSendBufferSize) == 0)
      break;
  }
  return raw;
}

}  // namespace

void Sender::send(const Address& address, int link, Connections connections) {
  if (connections.empty()) return;
  auto socket = open_raw_socket({address, link});
  if (!socket) return base::log(base::LogLevel::kWarning, socket.error().message, ", ignoring");
  tickled_[address] = united(tickled_[address], connections);
  rounds_.push_back({address, link, std::move(connections), *std::move(socket)});
  untrack_.cancel();
  if (!burst_.pending()) burst_ = loop_.call_after({}, [this] { send_bursts(); });
}

void Sender::cancel(const Address& address) {
  rounds_.remove_if([&](const Round& round) { return round.address == address; });
}

void Sender::send_bursts() {
  using Clock = std::chrono::steady_clock;
  const Clock::time_point began = Clock::now();
  Clock::time_point next;
  // It sleeps only if it is early. On a busy node, each sleep would cost many milliseconds.
  do {
    next = Clock::now();
    send_burst();
    const bool is_urgent = std::ranges::count(rounds_, 0, &Round::variant) != 0;
    next += is_urgent ? kFirstVariantInterval : kLaterVariantInterval;
  } while (!rounds_.empty() && next <= Clock::now() && next - began < kLongestSending);
  if (rounds_.empty()) {
    untrack_ = loop_.call_after(kAnswerTime, [this] { untrack(); });
  } else {
    burst_ = loop_.call_after(next - Clock::now(), [this] { send_bursts(); });
  }
}

void Sender::send_burst() {
  for (int count = 0; count < kBurstSize && !rounds_.empty(); ++count) {
    const auto round = std::ranges::min_element(rounds_, {}, &Round::variant);
    send_next(*round);
    if (round->variant == kTickleVariants) rounds_.erase(round);
  }
}

void Sender::send_next(Round& round) {
  const Connection& connection = round.connections[round.next];
  const Segment segment = tickle_ack(round.address, connection, round.variant);
  const RawAddress peer(connection.peer, round.link);
  if (sendto(round.socket.get(), segment.data(), segment.size(), 0, peer.get(), peer.size()) < 0 &&
      !std::exchange(round.has_warned, true)) {
    base::log(base::LogLevel::kWarning, process::system_error("send a tickle ACK", errno).message,
              ", ignoring");
  }
  if (++round.next < round.connections.size()) return;
  round.next = 0;
  ++round.variant;
}

void Sender::untrack() {
  if (const auto done = untrack_tickles(std::exchange(tickled_, {})); !done)
    base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
}

}  // namespace systole::tickler
