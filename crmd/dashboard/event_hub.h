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
  void what_if_changed();
  /// Ends all streams, also later ones.
  void close();

  SharedState current() const;

  /// Server-sent events for one client, beginning with the current state. The hub must outlive it.
  /// Only a client that asks for it gets the event "what-if", which older clients do not know.
  Stream subscribe(bool with_what_if = false);

 private:
  /// What one client has been sent.
  struct Progress {
    std::uint64_t state_version = 0;
    std::uint64_t history_version = 0;
    std::optional<std::uint64_t> what_if_version{};  ///< nothing if the client does not want it
    std::chrono::steady_clock::time_point next_ping{};
  };

  std::optional<std::string> next_events(Progress& sent);

  std::chrono::milliseconds ping_interval_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  SharedState state_{base::Errc::kNotConnected, "the cluster's state has not been read yet"};
  std::uint64_t state_version_ = 1;
  std::uint64_t history_version_ = 0;
  std::uint64_t what_if_version_ = 0;
  bool closed_ = false;
};

}  // namespace systole::crmd::dashboard
