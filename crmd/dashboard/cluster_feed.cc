#include "crmd/dashboard/cluster_feed.h"

#include <algorithm>

#include "crmd/facts/failed_fencings.h"
#include "lib/cli/local_time.h"

namespace systole::crmd::dashboard {

/// A transition changes the CIB many times in a row; one plan covers the changes of this time.
constexpr std::chrono::milliseconds kBatchTime{20};

ClusterFeed::ClusterFeed(daemon::EventLoop& loop, ViewObserver observer, Publisher publish)
    : loop_(loop),
      observer_(std::move(observer)),
      publish_(std::move(publish)),
      watcher_(loop, "systole-dashboard",
               {.changed = [this](const xml::Document&, xml::Element) { refresh_soon(); },
                .lost = [this](const base::Error& why) { lost(why); }}),
      fencer_(loop, "systole-dashboard",
              {.on_connected = [this] { read_fencings(); },
               .on_history_changed = [this] { read_fencings(); }}) {
  watcher_.start();
  fencer_.start();
}

void ClusterFeed::refresh_soon() {
  quiet_seconds_ = 0;
  if (!refresh_.pending()) refresh_ = loop_.call_after(kBatchTime, [this] { refresh(); });
}

void ClusterFeed::read_fencings() {
  fencer_.history("", [this](const base::Result<std::vector<client::FenceEvent>>& history) {
    // The fencer is asked again when it is back.
    if (!history) return;
    facts::FailedFencings failures = facts::failed_fencings_in(*history);
    if (failures == failed_fencings_) return;
    failed_fencings_ = std::move(failures);
    if (watcher_.cib()) refresh_soon();
  });
}

void ClusterFeed::refresh() {
  SharedState state =
      evaluate(watcher_.cib()->root(), facts::Source(), observer_, failed_fencings_);
  // Some problems begin by time alone, most of them soon after a change: a standby gets no score.
  quiet_seconds_ = std::min<std::int64_t>(2 * quiet_seconds_ + 5, 3600);
  const auto due = state ? (*state)->recheck_by : std::nullopt;
  const std::int64_t left = due ? *due - cli::local_now().seconds : quiet_seconds_;
  const std::chrono::seconds delay(std::clamp<std::int64_t>(left, 1, quiet_seconds_));
  recheck_ = loop_.call_after(delay, [this] { refresh(); });
  publish_(std::move(state));
}

void ClusterFeed::lost(const base::Error& why) {
  refresh_.cancel();
  recheck_.cancel();
  publish_(base::Error{why.code, "cannot read the cluster's state on this node: " + why.message});
}

}  // namespace systole::crmd::dashboard
