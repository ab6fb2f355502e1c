#pragma once

#include <functional>

#include "crmd/dashboard/cluster_state.h"
#include "lib/client/cib_watcher.h"

namespace systole::crmd::dashboard {

/// Follows the local CIB on an event loop, and evaluates it after each change.
class ClusterFeed {
 public:
  /// Gets each new state, and an error when the controller cannot be reached.
  using Publisher = std::function<void(SharedState)>;

  ClusterFeed(daemon::EventLoop& loop, ViewObserver observer, Publisher publish);

 private:
  void refresh();
  void lost(const base::Error& why);

  daemon::EventLoop& loop_;
  ViewObserver observer_;
  Publisher publish_;
  client::CibWatcher watcher_;
  daemon::Timer refresh_;
  daemon::Timer recheck_;
};

}  // namespace systole::crmd::dashboard
