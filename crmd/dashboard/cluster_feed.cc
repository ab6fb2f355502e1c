#include "crmd/dashboard/cluster_feed.h"

#include <algorithm>

#include "lib/cli/local_time.h"

namespace systole::crmd::dashboard {

/// A transition changes the CIB many times in a row; one plan covers the changes of this time.
constexpr std::chrono::milliseconds kBatchTime{20};

ClusterFeed::ClusterFeed(daemon::EventLoop& loop)
    : loop_(loop),
      watcher_(loop, "systole-dashboard",
               {.changed =
                    [this](const xml::Document&, xml::Element) {
                      if (refresh_.pending()) return;
                      refresh_ = loop_.call_after(kBatchTime, [this] { refresh(); });
                    },
                .lost =
                    [this](const base::Error& why) {
                      refresh_.cancel();
                      recheck_.cancel();
                      publish(why);
                    }}) {
  watcher_.start();
}

base::Result<ClusterState> ClusterFeed::current() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

void ClusterFeed::refresh() {
  auto state = evaluate(watcher_.cib()->root());
  recheck_.cancel();
  if (const auto due = state ? state->recheck_by : std::nullopt) {
    const auto seconds = std::clamp<std::int64_t>(*due - cli::local_now().seconds, 1, 3600);
    recheck_ = loop_.call_after(std::chrono::seconds(seconds), [this] { refresh(); });
  }
  publish(std::move(state));
}

void ClusterFeed::publish(base::Result<ClusterState> state) {
  const std::lock_guard lock(mutex_);
  state_ = std::move(state);
}

}  // namespace systole::crmd::dashboard
