#pragma once

#include <string>

#include "agents/native/mirror/core/observation.h"
#include "lib/model/mirror_report.h"
#include "lib/process/runner.h"

namespace systole::mirror {

/// Runs `mirror disk check` when the copy, the block devices, the resource file or the name of the
/// peer's disk has changed. That is a process of its own, because it reads disks.
class DiskFollower {
 public:
  DiskFollower(daemon::EventLoop& loop, std::string mirror, std::string peer);

  void set_peer_disk(std::string path) { peer_disk_ = std::move(path); }
  void follow(const Observation& seen);
  /// Sets the fields about the disk and the driver.
  void complete(model::MirrorReport& report) const;

 private:
  std::string mirror_;
  std::string peer_;
  std::string peer_disk_;
  std::string untested_driver_;
  model::MirrorReport finding_;
  std::string checked_;  ///< the circumstances of the last check; empty if that has failed
  Milliseconds next_look_{};
  Milliseconds next_check_{};
  process::Runner runner_;
};

}  // namespace systole::mirror
