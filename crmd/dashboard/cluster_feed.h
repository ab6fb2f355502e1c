#pragma once

#include <mutex>

#include "crmd/dashboard/cluster_state.h"
#include "lib/client/cib_watcher.h"

namespace systole::crmd::dashboard {

/// Follows the local CIB on an event loop, and keeps its newest state for other threads.
class ClusterFeed {
 public:
  explicit ClusterFeed(daemon::EventLoop& loop);

  /// An error while the controller cannot be reached. Any thread may call it.
  base::Result<ClusterState> current() const;

 private:
  void refresh();
  void publish(base::Result<ClusterState> state);

  daemon::EventLoop& loop_;
  client::CibWatcher watcher_;
  daemon::Timer refresh_;
  daemon::Timer recheck_;
  mutable std::mutex mutex_;
  base::Result<ClusterState> state_{base::Errc::kNotConnected, "the CIB has not been read yet"};
};

}  // namespace systole::crmd::dashboard
