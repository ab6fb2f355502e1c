#pragma once

#include <cstdint>
#include <optional>

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// The highest value of DRBD's c-max-rate, in KiB for each second.
inline constexpr std::int64_t kUnlimitedRate = std::int64_t{4} << 20;

/// The kernel's counters during a resync or a verify.
struct PaceSample {
  Milliseconds now{};
  std::int64_t left_kib = 0;
  std::int64_t link_kib = 0;     ///< data that DRBD has sent and received
  std::int64_t written_kib = 0;  ///< by the service
  std::int64_t requests = 0;     ///< the service's reads and writes
  Milliseconds waited{};         ///< the sum of the times that the service's requests have taken
};

/// Chooses the limit for the rate of one resync or verify.
///
/// No fixed limit is right: the link or either disk may be the bottleneck, and empty areas pass
/// much faster than data. So the work runs at full speed, and if the service has to wait, it gets
/// three eighths of the rate that it has just reached. The service's requests at these two rates
/// show how much more it can spare. Both are measured again from time to time.
class ResyncPace {
 public:
  /// `shared_link_kib` is the rate of the link, if it is known and others need a part of it.
  explicit ResyncPace(std::optional<std::int64_t> shared_link_kib);

  /// Call it about once a second.
  void observe(const PaceSample& sample);
  /// In KiB for each second.
  std::int64_t limit() const;

 private:
  /// The averages of a few seconds, in KiB for each second.
  struct Rates {
    std::int64_t progress = 0;
    std::int64_t traffic = 0;  ///< without the service's writes
    std::int64_t writes = 0;
    double requests = 0;  ///< for each millisecond
    std::int64_t waiting_percent = 0;
  };

  void share_with_service(const Rates& rates, Milliseconds now);
  void share_link(const Rates& rates);

  std::optional<std::int64_t> shared_link_kib_;
  std::int64_t link_limit_ = kUnlimitedRate;
  std::int64_t service_limit_ = kUnlimitedRate;
  Rates full_;                   ///< of the last measurement
  std::optional<double> share_;  ///< of `full_`, once it has been chosen
  Milliseconds next_measurement_{};
  Milliseconds active_at_{};         ///< when the service last used the mirror
  std::optional<PaceSample> first_;  ///< of the present average
  std::optional<Milliseconds> steady_from_;
};

}  // namespace systole::mirror
