#include "crmd/shell/warnings/impairment_watch.h"

namespace systole::crmd {
namespace {

constexpr std::chrono::seconds kImpairmentHold{30};
constexpr std::chrono::milliseconds kLeastProcessorWait{250};
constexpr int kWaitToRunRatio = 10;
constexpr std::uint64_t kLeastRetransmissions = 10;

model::Impairments bursts_between(const MachineSample& before, const MachineSample& after) {
  model::Impairments bursts;
  const auto waited = after.waited - before.waited;
  if (waited >= kLeastProcessorWait && waited >= kWaitToRunRatio * (after.ran - before.ran)) {
    bursts.insert(model::Impairment::kProcessorPressure);
  }
  if (after.retransmissions >= before.retransmissions + kLeastRetransmissions) {
    bursts.insert(model::Impairment::kRetransmissions);
  }
  return bursts;
}

}  // namespace

std::optional<ImpairmentNews> ImpairmentWatch::add(const MachineSample& sample, Time now) {
  for (const model::Impairment each : bursts_between(previous_.value_or(sample), sample)) {
    const auto [last, is_first] = last_bursts_.try_emplace(each, now);
    if (!is_first && now - last->second < kImpairmentHold) episodes_[each].last_sign = now;
    last->second = now;
  }
  for (const model::Impairment each : sample.evident) episodes_[each].last_sign = now;
  previous_ = sample;
  const std::size_t ended = std::erase_if(episodes_, [now](const auto& entry) {
    return now - entry.second.last_sign >= kImpairmentHold;
  });
  ImpairmentNews news;
  for (auto& [impairment, episode] : episodes_) {
    news.present.insert(impairment);
    if (episode.recorded && now - *episode.recorded < model::kImpairmentRecordInterval) continue;
    episode.recorded = now;
    news.to_record.insert(impairment);
  }
  if (ended == 0 && news.to_record.empty()) return std::nullopt;
  return news;
}

}  // namespace systole::crmd
