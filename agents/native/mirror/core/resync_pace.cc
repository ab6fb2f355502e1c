#include "agents/native/mirror/core/resync_pace.h"

#include <algorithm>
#include <cstdlib>

namespace systole::mirror {
namespace {

/// DRBD needs about this long to reach a new limit. Both times are a little less than whole ticks.
constexpr Milliseconds kAdaptation{900};
constexpr Milliseconds kAverage{1900};
/// The service is slow during each measurement, so they are rare.
constexpr Seconds kBetweenMeasurements{300};
/// A very low limit, or one that was lowered again, may come from a moment of overload.
constexpr Seconds kAfterDoubtfulMeasurement{25};
constexpr std::int64_t kDoubtfulRate = std::int64_t{20} << 10;
constexpr Seconds kIdleTime{10};
constexpr std::int64_t kLowestRate = 1024;
/// Of the time. The watcher's own probes stay below the first.
constexpr std::int64_t kBusyPercent = 40;
constexpr std::int64_t kIdlePercent = 2;
/// Of a shared link: what DRBD may use in all, and what a resync keeps beside any service.
constexpr std::int64_t kLinkPercent = 80;
constexpr std::int64_t kLeastLinkPercent = 30;
/// Of the full rate: what a resync gets beside a busy service.
constexpr double kLeastShare = 3.0 / 8;
constexpr double kLargestShare = 1;
/// Of its usual requests. This leaves a margin to one half, because the measurements are short.
constexpr double kServiceLoss = 0.42;

/// The service's requests fall in a straight line as the share grows. The arguments are two points
/// of that line: the requests beside the full rate, and those beside kLeastShare.
double affordable_share(double at_full, double at_least) {
  if (at_least <= 0) return kLeastShare;
  const double loss = (at_least - at_full) / (1 - kLeastShare);
  if (loss <= 0) return kLargestShare;
  return std::clamp(kServiceLoss * (at_full + loss) / loss, kLeastShare, kLargestShare);
}

std::int64_t part_of(std::int64_t rate, double share) {
  return static_cast<std::int64_t>(static_cast<double>(rate) * share);
}

}  // namespace

ResyncPace::ResyncPace(std::optional<std::int64_t> shared_link_kib)
    : shared_link_kib_(shared_link_kib) {
  if (shared_link_kib) link_limit_ = *shared_link_kib * kLinkPercent / 100;
}

std::int64_t ResyncPace::limit() const {
  return std::clamp(std::min(link_limit_, service_limit_), kLowestRate, kUnlimitedRate);
}

void ResyncPace::observe(const PaceSample& sample) {
  if (!steady_from_) steady_from_ = sample.now + kAdaptation;
  if (sample.now < *steady_from_) return;
  if (!first_) first_ = sample;
  const PaceSample first = *first_;
  const std::int64_t length = (sample.now - first.now).count();
  if (length < kAverage.count()) return;
  first_ = sample;
  const std::int64_t writes = (sample.written_kib - first.written_kib) * 1000 / length;
  const std::int64_t traffic = (sample.link_kib - first.link_kib) * 1000 / length;
  const Rates rates{.progress = (first.left_kib - sample.left_kib) * 1000 / length,
                    .traffic = std::max<std::int64_t>(traffic - writes, 0),
                    .writes = writes,
                    .requests = static_cast<double>(sample.requests - first.requests) /
                                static_cast<double>(length),
                    .waiting_percent = (sample.waited - first.waited).count() * 100 / length};
  // The work is paused, or a counter has wrapped.
  if (rates.progress <= 0 || traffic < 0 || rates.waiting_percent < 0) return;
  const std::int64_t before = limit();
  share_with_service(rates, sample.now);
  share_link(rates);
  if (limit() == before) return;
  first_.reset();
  steady_from_ = sample.now + kAdaptation;
}

void ResyncPace::share_with_service(const Rates& rates, Milliseconds now) {
  if (rates.waiting_percent >= kIdlePercent) active_at_ = now;
  const bool is_full_speed = service_limit_ == kUnlimitedRate;
  // A limit that is not reached leaves nothing to the service.
  const bool is_too_high = rates.progress < std::min(service_limit_, link_limit_) * 7 / 10;
  if ((is_full_speed || is_too_high) && rates.waiting_percent >= kBusyPercent) {
    service_limit_ = part_of(rates.progress, kLeastShare);
    full_ = rates;
    share_.reset();
    if (is_full_speed) next_measurement_ = now + kBetweenMeasurements;
    if (!is_full_speed || service_limit_ < kDoubtfulRate)
      next_measurement_ = std::min(next_measurement_, now + kAfterDoubtfulMeasurement);
    return;
  }
  // The measurement was made in an empty area, and data have begun.
  const std::int64_t expected = part_of(full_.traffic, share_.value_or(kLeastShare));
  const bool has_more_data = rates.traffic > expected * 16 / 10 + rates.writes / 2 + kLowestRate;
  if (now - active_at_ >= kIdleTime || has_more_data || now >= next_measurement_) {
    service_limit_ = kUnlimitedRate;
  } else if (!is_full_speed && !share_) {
    share_ = affordable_share(full_.requests, rates.requests);
    service_limit_ = part_of(full_.progress, *share_);
  }
}

/// DRBD's limit also counts the empty areas, which cost the link nothing.
void ResyncPace::share_link(const Rates& rates) {
  if (!shared_link_kib_) return;
  const std::int64_t room = std::max(*shared_link_kib_ * kLinkPercent / 100 - rates.writes,
                                     *shared_link_kib_ * kLeastLinkPercent / 100);
  const std::int64_t limit =
      std::min(room * rates.progress / std::max<std::int64_t>(rates.traffic, 1), kUnlimitedRate);
  // Each change costs a process.
  if (std::abs(limit - link_limit_) > link_limit_ / 10) link_limit_ = limit;
}

}  // namespace systole::mirror
