#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "lib/cluster/network_facts.h"

namespace systole::crmd {

/// A time without the token, after which the cluster still had all its members.
struct Silence {
  std::chrono::milliseconds length{};  ///< at least; Corosync's statistics are samples
  std::chrono::milliseconds limit{};   ///< the silence after which a node is lost
  bool paused = false;                 ///< the local Corosync was not scheduled
};

/// Finds near misses in Corosync's statistics. Pure: samples and times are inputs.
///
/// Corosync keeps no maximum of the token's delay, and samples its age only every 1.5 s. Three
/// other signs each prove a least length: a lost token, a scheduling pause, and a timeout of all
/// links to a peer. The longest of those that arrive together makes one silence.
class SilenceWatch {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// Whether add_samples() needs the present facts of the ring for these samples.
  bool needs_ring(const std::vector<cluster::TokenSample>& samples) const;
  void set_ring(cluster::RingFacts ring, Time now);

  /// All links to a peer were found down at `found`, and one is up again.
  void add_interruption(Time found, Time now);

  /// Returns the silence that these samples show to be over, if no node joined or left meanwhile.
  std::optional<Silence> add_samples(const std::vector<cluster::TokenSample>& samples, Time now);

 private:
  std::chrono::milliseconds threshold() const;
  std::chrono::milliseconds least_length(const cluster::TokenSample& sample) const;
  void extend(std::chrono::milliseconds length, bool paused, Time seen);

  cluster::RingFacts ring_;
  std::optional<Time> members_changed_at_;
  std::optional<Silence> open_;  ///< the silence that has not been seen to end
  Time open_since_;
  Time last_sign_;
};

}  // namespace systole::crmd
