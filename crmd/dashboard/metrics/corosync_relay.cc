#include "crmd/dashboard/metrics/corosync_relay.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <chrono>
#include <utility>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::chrono::minutes kRelayLimit{1};

base::Result<Channel> connect_to_relay() {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::string_view(kRelaySocket).copy(address.sun_path, sizeof address.sun_path - 1);
  process::UniqueFd socket(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket ||
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    return process::system_error(base::cat("connect to ", kRelaySocket), errno);
  }
  return Channel(std::move(socket));
}

}  // namespace

base::Result<std::string> CorosyncRelay::read() {
  if (!channel_) {
    auto connected = connect_to_relay();
    if (!connected) return connected.error();
    channel_ = *std::move(connected);
  }
  const auto sent = channel_->send({kRelayProtocol}, kRelayLimit);
  const base::Result<Message> answer = sent ? channel_->receive(kRelayLimit) : sent.error();
  if (!answer) {
    channel_.reset();
    return {answer.error().code, "systole-corosync-metrics does not answer"};
  }
  if (answer->front() != kSeries) return {base::Errc::kNotConnected, answer->back()};
  return answer->back();
}

}  // namespace systole::crmd::dashboard
