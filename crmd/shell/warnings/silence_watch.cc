#include "crmd/shell/warnings/silence_watch.h"

#include <algorithm>
#include <utility>

namespace systole::crmd {
namespace {

using cluster::TokenSample;

/// A sign can be one interval late, and its time is known only to within another.
constexpr std::chrono::milliseconds kSignDelay = 2 * cluster::kStatisticsInterval;

}  // namespace

std::chrono::milliseconds SilenceWatch::threshold() const {
  return std::max({ring_.token / 3, ring_.hold * 3 / 2, std::chrono::milliseconds(1)});
}

std::chrono::milliseconds SilenceWatch::least_length(const TokenSample& sample) const {
  if (sample.kind == TokenSample::Kind::kLost) return ring_.token;
  return sample.kind == TokenSample::Kind::kPause ? sample.length - ring_.token / 3 : sample.length;
}

bool SilenceWatch::needs_ring(const std::vector<TokenSample>& samples) const {
  return open_ || std::ranges::any_of(samples, [this](const TokenSample& sample) {
           return least_length(sample) >= threshold();
         });
}

void SilenceWatch::set_ring(cluster::RingFacts ring, Time now) {
  if (!ring_.membership.empty() && ring.membership != ring_.membership) members_changed_at_ = now;
  ring_ = std::move(ring);
}

void SilenceWatch::extend(std::chrono::milliseconds length, bool paused, Time seen) {
  if (length < threshold()) return;
  open_since_ = open_ ? std::min(open_since_, seen) : seen;
  last_sign_ = std::max(last_sign_, seen);
  const Silence before = open_.value_or(Silence());
  open_ = Silence{std::max(before.length, length), ring_.limit(), before.paused || paused};
}

void SilenceWatch::add_interruption(Time found, Time now) {
  // A peer that was away for longer has not been a member.
  if (now - found > ring_.limit()) return;
  extend(ring_.ping_timeout, false, found - ring_.ping_timeout);
}

std::optional<Silence> SilenceWatch::add_samples(const std::vector<TokenSample>& samples,
                                                 Time now) {
  const auto is_age = [](const TokenSample& each) { return each.kind == TokenSample::Kind::kAge; };
  auto later_ages = std::ranges::count_if(samples, is_age);
  bool token_arrives = false;
  for (const TokenSample& sample : samples) {
    if (is_age(sample)) {
      --later_ages;
      token_arrives = sample.length < threshold();
    }
    extend(least_length(sample), sample.kind == TokenSample::Kind::kPause,
           now - later_ages * cluster::kStatisticsInterval);
  }
  // The other signs of the same silence may still be on their way.
  if (!token_arrives || now - last_sign_ < kSignDelay) return std::nullopt;
  const std::optional<Silence> silence = std::exchange(open_, std::nullopt);
  const bool survived = !members_changed_at_ || *members_changed_at_ < open_since_ - kSignDelay;
  return survived && ring_.members > 1 ? silence : std::nullopt;
}

}  // namespace systole::crmd
