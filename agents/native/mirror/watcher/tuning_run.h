#pragma once

#include <cstdint>
#include <string>

#include "agents/native/mirror/core/tuning.h"

namespace systole::mirror {

struct TuningResult {
  Hardware hardware{};
  bool has_own_rates = true;  ///< the user has chosen them
  std::string mount_point{};  ///< empty if the file system is not mounted here
  std::string commands{};     ///< those that have succeeded, for the log
  std::string error{};        ///< of the first that has failed
};

/// Looks at the hardware, and gives the running device the settings of core/tuning.h. This can wait
/// for a disk or for the network, so the watcher calls it in a thread.
TuningResult tune_device(const std::string& mirror, std::int64_t minor, const std::string& peer);

}  // namespace systole::mirror
