#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/controller.h"
#include "crmd/shell/adapters/alert_calls.h"
#include "crmd/shell/history/history_feed.h"
#include "crmd/shell/warnings/clock_check.h"
#include "crmd/shell/warnings/observer.h"

namespace systole::crmd {

/// Reports lost links, near misses, impairments, a nearly full disk and clocks that differ: in the
/// log, the history, alerts, and the attributes of lib/model/node_warnings.h. No decision depends
/// on them.
class NodeWarnings {
 public:
  struct Context {
    daemon::EventLoop& loop;
    const Controller& controller;
    HistoryFeed& history;
    cluster::Cluster& cluster;
    std::vector<std::string> folders;  ///< whose free space matters
    std::string run;                   ///< the daemons' folder in /run
    std::function<void(Event)> deliver;
    std::function<void(const LinkAlert&)> alert;
  };

  /// The objects that `context` refers to outlive this.
  explicit NodeWarnings(Context context);

  /// Call it once the cluster has been started. A failure is logged, and the node runs on.
  void start();

  /// Call it when the CIB has changed: the attributes may have been erased or restored.
  void note_change();

 private:
  void observe();
  void on_links(const std::vector<LinkState>& states);
  void announce(const model::DownLink& link, bool up);
  void on_silence(const Silence& silence);
  void on_disk(std::optional<model::LowDisk> disk);
  void on_impairments(const ImpairmentNews& news);
  void publish();
  std::string shown(std::string_view attribute) const;
  std::string name_of(NodeNumber node) const;

  Context context_;
  std::vector<model::DownLink> links_;
  std::set<std::pair<std::string, std::int64_t>> judged_links_;  ///< by this process
  std::optional<model::LowDisk> disk_;
  std::string readiness_;
  model::Impairments impairments_;
  ClockCheck clocks_;
  daemon::Timer review_;
  daemon::Timer retry_;  ///< of an observer that could not be started
  bool observes_ = false;
  /// What the observer has posted to the loop does nothing once this is gone.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  std::unique_ptr<Observer> observer_;  ///< last: its thread uses the others
};

}  // namespace systole::crmd
