#include "crmd/facts/near_misses.h"

#include <algorithm>

namespace systole::crmd::facts {

base::Result<std::optional<SurvivedSilence>> read_longest_silence(history::Source& source,
                                                                  history::Time now) {
  // This bounds the work of a scrape on a network that fails all the time.
  constexpr std::size_t kMostEvents = 10000;
  const auto events = source.events({.begin = {std::max(history::kEarliest, now - kNearMissAge)},
                                     .subset = history::Subset::kNetwork,
                                     .limit = kMostEvents,
                                     .newest = true});
  if (!events) return events.error();
  std::optional<SurvivedSilence> longest;
  for (const history::Event& event : *events) {
    const auto* miss = event.as<history::NearMiss>();
    if (miss == nullptr || (longest && miss->silence < longest->miss.silence)) continue;
    longest = SurvivedSilence{event.time, *miss};
  }
  return longest;
}

}  // namespace systole::crmd::facts
