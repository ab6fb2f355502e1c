#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "lib/base/result.h"
#include "lib/history/source.h"

namespace systole::crmd::facts {

/// An older near miss says little about the network of today.
inline constexpr std::chrono::days kNearMissAge{30};

/// A time without Corosync's token that the cluster survived.
struct SurvivedSilence {
  history::Time time;
  history::NearMiss miss;
};

/// The longest one in the kNearMissAge before `now`; nothing if none was recorded.
base::Result<std::optional<SurvivedSilence>> read_longest_silence(history::Source& source,
                                                                  history::Time now);

}  // namespace systole::crmd::facts
