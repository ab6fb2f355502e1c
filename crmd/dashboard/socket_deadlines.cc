#include "crmd/dashboard/socket_deadlines.h"

#include <sys/socket.h>

#include <algorithm>
#include <utility>

namespace systole::crmd::dashboard {

SocketDeadlines::SocketDeadlines()
    : thread_([this](const std::stop_token& stop) { enforce(stop); }) {}

void SocketDeadlines::set(int socket, std::chrono::seconds limit) {
  const std::lock_guard lock(mutex_);
  deadlines_[socket] = std::chrono::steady_clock::now() + limit;
  added_ = true;
  changed_.notify_one();
}

void SocketDeadlines::clear(int socket) {
  const std::lock_guard lock(mutex_);
  deadlines_.erase(socket);
}

void SocketDeadlines::enforce(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    const auto now = std::chrono::steady_clock::now();
    auto next = now + std::chrono::hours(24);
    for (const auto& [socket, deadline] : deadlines_) {
      if (deadline <= now) {
        shutdown(socket, SHUT_RDWR);
      } else {
        next = std::min(next, deadline);
      }
    }
    std::erase_if(deadlines_, [now](const auto& entry) { return entry.second <= now; });
    changed_.wait_until(lock, stop, next, [this] { return std::exchange(added_, false); });
  }
}

}  // namespace systole::crmd::dashboard
