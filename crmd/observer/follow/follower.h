#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "crmd/observer/cluster_view.h"
#include "crmd/observer/follow/channel.h"
#include "crmd/observer/follow/core/replica.h"
#include "crmd/observer/follow/node_tree.h"
#include "lib/daemon/event_loop.h"
#include "lib/model/readiness.h"

namespace systole::observer::follow {

/// Runs the replica of this node in short steps on the observer's loop.
class Follower {
 public:
  struct Context {
    daemon::EventLoop& loop;
    ClusterView& view;
    Packages& packages;
    Queries& queries;
    /// The files that the services have written since the last call.
    std::function<std::set<std::string>()> take_writes;
    /// amend() may now give another result.
    std::function<void()> on_news;
  };

  /// The view has a key. The references outlive the result.
  static base::Result<std::unique_ptr<Follower>> start(Context context);

  /// An error after which it does nothing more, or a new key of Corosync. Start another one then.
  const std::optional<base::Error>& failure() const { return failure_; }

  /// Call it in each round of the observer, with the folders that the services here name, the
  /// files that they write, and the settings of all services.
  void note_round(const std::set<std::string>& folders, std::set<std::string> data,
                  ServiceSettings::Use settings);
  /// Creates the folders for logs and caches that a service needs, and that this node lacks. Their
  /// contents are not compared, so they would not follow.
  void create_folders(const Profile& profile);
  void amend(model::ReadinessReport& report) const;
  /// See commands.h.
  std::string answer(std::string_view request);

 private:
  Follower(Context context, MachineFiles lists, std::unique_ptr<StoredLedger> ledger);

  /// Runs `work` and then the replica, in one transaction, and sends the messages.
  void step(const std::function<void()>& work);
  void watch_events();
  void read_events();
  void read_cluster();
  void watch_failures(const NodeCondition& condition);
  Scope wanted_scope();
  void align_if_ordered();
  void end_run();

  Context context_;
  std::string key_;
  MachineFiles lists_;
  std::unique_ptr<StoredLedger> ledger_;
  Store store_;
  NodeTree tree_;
  std::unique_ptr<Replica> replica_;
  std::unique_ptr<Channel> channel_;
  std::optional<base::Error> failure_;
  Scope scope_;
  std::set<std::string> folders_;          ///< that the services have named on this node
  std::set<std::string> unit_paths_;       ///< where a person would mask the units that they need
  std::set<std::string> failures_seen_;    ///< of the services; see NodeCondition
  std::set<std::string> failed_services_;  ///< since the last recovery
  std::chrono::milliseconds last_trouble_{};
  bool has_new_failure_ = false;  ///< the recorder learns it when it has looked at all changes
  bool has_order_ = false;        ///< to align the other nodes
  std::chrono::milliseconds cluster_read_{};
  std::chrono::milliseconds scan_due_{};
  daemon::Watch events_;
  daemon::Timer events_timer_;
  daemon::Timer step_timer_;
  daemon::Timer news_timer_;
  daemon::Timer late_news_timer_;
};

}  // namespace systole::observer::follow
