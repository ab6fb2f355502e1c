#pragma once

#include <functional>

#include "crmd/dashboard/cluster_state.h"
#include "lib/client/cib_watcher.h"
#include "lib/client/fencer_client.h"

namespace systole::crmd::dashboard {

/// Follows the local CIB and the fencer on an event loop, and evaluates the CIB after each change.
class ClusterFeed {
 public:
  /// Gets each new state, and an error when the controller cannot be reached.
  using Publisher = std::function<void(SharedState)>;

  ClusterFeed(daemon::EventLoop& loop, ViewObserver observer, Publisher publish);

 private:
  void refresh_soon();
  void refresh();
  void read_fencings();
  void lost(const base::Error& why);

  daemon::EventLoop& loop_;
  ViewObserver observer_;
  Publisher publish_;
  client::CibWatcher watcher_;
  facts::FailedFencings failed_fencings_;
  client::FencerClient fencer_;
  daemon::Timer refresh_;
  daemon::Timer recheck_;
  std::int64_t quiet_seconds_ = 0;  ///< until the next evaluation; it grows while nothing changes
};

}  // namespace systole::crmd::dashboard
