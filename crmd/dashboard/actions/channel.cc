#include "crmd/dashboard/actions/channel.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

#include "lib/process/file.h"

namespace systole::crmd::dashboard {
namespace {

base::Result<void> wait_until_ready(int socket, short events, std::chrono::milliseconds limit) {
  pollfd watched{socket, events, 0};
  int count = 0;
  do {
    count = ::poll(&watched, 1, static_cast<int>(std::max<std::int64_t>(limit.count(), 0)));
  } while (count < 0 && errno == EINTR);
  if (count < 0) return process::system_error("wait for the broker's socket", errno);
  if (count == 0) return {base::Errc::kTimeout, "there is no answer"};
  return {};
}

}  // namespace

base::Result<void> Channel::send(const Message& message, std::chrono::milliseconds limit) const {
  std::string packet;
  for (const std::string& field : message) {
    if (field.find('\0') != std::string::npos) {
      return {base::Errc::kInvalidArgument, "a text contains a NUL byte"};
    }
    packet.append(field).push_back('\0');
  }
  if (packet.size() > kLargestMessage) return {base::Errc::kTooLarge, "a text is too long"};
  if (auto ready = wait_until_ready(socket_.get(), POLLOUT, limit); !ready) return ready;
  if (::send(socket_.get(), packet.data(), packet.size(), MSG_NOSIGNAL | MSG_DONTWAIT) < 0) {
    return {base::Errc::kNotConnected, "the login has ended"};
  }
  return {};
}

base::Result<Message> Channel::receive(std::chrono::milliseconds limit) const {
  if (auto ready = wait_until_ready(socket_.get(), POLLIN, limit); !ready) return ready.error();
  std::string packet(kLargestMessage, '\0');
  const ssize_t size = ::recv(socket_.get(), packet.data(), packet.size(), MSG_TRUNC);
  if (size <= 0) return {base::Errc::kNotConnected, "the login has ended"};
  const auto length = static_cast<std::size_t>(size);
  if (length > packet.size() || packet[length - 1] != '\0') {
    return {base::Errc::kProtocol, "a message is malformed"};
  }
  Message message;
  for (std::size_t begin = 0; begin < length; begin += message.back().size() + 1) {
    message.emplace_back(&packet[begin]);
  }
  return message;
}

}  // namespace systole::crmd::dashboard
