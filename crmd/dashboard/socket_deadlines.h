#pragma once

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

namespace systole::crmd::dashboard {

/// Shuts sockets down when their time is up. The timeout of libmicrohttpd is not enough: each byte
/// restarts it, so a client that sends slowly could keep its connection for hours. Thread-safe.
class SocketDeadlines {
 public:
  SocketDeadlines();

  void set(int socket, std::chrono::seconds limit);
  /// Must be called before the socket is closed, or its successor would be shut down.
  void clear(int socket);

 private:
  void enforce(const std::stop_token& stop);

  std::mutex mutex_;
  std::condition_variable_any changed_;
  bool added_ = false;
  std::map<int, std::chrono::steady_clock::time_point> deadlines_;
  std::jthread thread_;  ///< last, so that it ends before the other members
};

}  // namespace systole::crmd::dashboard
