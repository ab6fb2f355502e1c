#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>

#include "crmd/dashboard/cluster_state.h"
#include "crmd/dashboard/http.h"

namespace systole::crmd::dashboard {

/// Hands the newest state from the event loop to the threads of the connections. Thread-safe.
/// Nothing is queued: a slow client skips states, and never delays the loop or other clients.
class EventHub {
 public:
  explicit EventHub(std::chrono::milliseconds ping_interval = std::chrono::seconds(5))
      : ping_interval_(ping_interval) {}

  void publish(SharedState state);
  void history_changed();
  /// Ends all streams, also later ones.
  void close();

  SharedState current() const;

  /// Server-sent events for one client, beginning with the current state. The hub must outlive it.
  Stream subscribe();

 private:
  /// What one client has been sent.
  struct Progress {
    std::uint64_t state_version = 0;
    std::uint64_t history_version = 0;
    std::chrono::steady_clock::time_point next_ping{};
  };

  std::optional<std::string> next_events(Progress& sent);

  std::chrono::milliseconds ping_interval_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  SharedState state_{base::Errc::kNotConnected, "the cluster's state has not been read yet"};
  std::uint64_t state_version_ = 1;
  std::uint64_t history_version_ = 0;
  bool closed_ = false;
};

}  // namespace systole::crmd::dashboard
