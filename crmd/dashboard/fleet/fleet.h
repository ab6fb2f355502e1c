#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "crmd/dashboard/fleet/fleet_file.h"
#include "crmd/dashboard/fleet/summary.h"
#include "crmd/dashboard/http.h"

namespace systole::crmd::dashboard {

/// Asks the dashboards of many clusters again and again. Each dashboard has a thread, so that one
/// that hangs delays no other.
class Fleet {
 public:
  /// Call it while the process has no other thread that uses libcurl.
  explicit Fleet(const std::vector<Member>& members);
  ~Fleet();
  Fleet(const Fleet&) = delete;
  Fleet& operator=(const Fleet&) = delete;

  /// /api/v1/fleet. It never waits for a cluster. Thread-safe.
  Response answer();

 private:
  void follow(const std::stop_token& stop, const Endpoint& endpoint, EndpointState& shared);

  std::mutex mutex_;
  std::condition_variable_any stopping_;
  std::vector<MemberState> states_;    ///< its size and that of its members never change
  std::vector<std::jthread> threads_;  ///< last, so that they end before the other members
};

}  // namespace systole::crmd::dashboard
