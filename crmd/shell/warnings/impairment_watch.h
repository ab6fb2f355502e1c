#pragma once

#include <chrono>
#include <map>
#include <optional>

#include "crmd/shell/warnings/machine_sample.h"

namespace systole::crmd {

struct ImpairmentNews {
  model::Impairments present;
  model::Impairments to_record;  ///< new, or last recorded model::kImpairmentRecordInterval ago
};

/// Decides from samples, about five seconds apart, which impairments a node has. Each change makes
/// the DC plan again, so a single burst counts for nothing, and an impairment ends only 30 s after
/// its last sign.
class ImpairmentWatch {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// Returns nothing if there is no change and nothing to record.
  std::optional<ImpairmentNews> add(const MachineSample& sample, Time now);

 private:
  struct Episode {
    Time last_sign;
    std::optional<Time> recorded;
  };

  std::optional<MachineSample> previous_;
  std::map<model::Impairment, Time> last_bursts_;
  std::map<model::Impairment, Episode> episodes_;
};

}  // namespace systole::crmd
