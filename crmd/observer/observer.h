#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crmd/observer/cluster_view.h"
#include "crmd/observer/core/exchange.h"
#include "crmd/observer/core/report_filter.h"
#include "crmd/observer/file_watch.h"
#include "crmd/observer/follow/command_socket.h"
#include "crmd/observer/follow/follower.h"
#include "crmd/observer/jobs/jobs.h"
#include "crmd/observer/unit_keeper.h"
#include "crmd/survey/node/memory_store.h"
#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"

namespace systole::observer {

/// The daemon. In each round it describes the services that run on this node, compares the node
/// with the profiles of the other services, and writes the report that the controller publishes.
/// A round may block, because nothing waits for it.
class Observer {
 public:
  using Multicast = std::function<base::Result<void>(std::string)>;

  /// `loop` outlives this.
  Observer(daemon::EventLoop& loop, Multicast multicast);

  void on_view(const cluster::View& view);
  void on_message(const cluster::Member& sender, std::string_view message);
  /// Starts a round soon, without any cached answers.
  void refresh();
  /// Stores what was seen since the last round.
  void save();

 private:
  void schedule_round(std::chrono::seconds delay);
  void run_round();
  void watch_owners(Survey& survey);
  void take_sightings();
  void describe_services(Survey& survey);
  /// Without a survey, it reports only on the system disk.
  void report(Survey* survey);
  /// Writes the last report again, with what the follower knows now.
  void publish();
  void keep_follower();
  std::string answer_command(std::string_view request);

  daemon::EventLoop& loop_;
  Multicast multicast_;
  bool has_systemd_;                  ///< without it, no process can be attributed to a service
  std::unique_ptr<FileWatch> watch_;  ///< null if the kernel does not allow it
  bool watches_all_ = false;
  std::optional<UnitKeeper> keeper_;  ///< only with systemd
  ClusterView view_;
  Caches caches_;
  std::string last_calls_;  ///< those of the view at the last round
  MemoryStore memories_;
  Exchange exchange_;
  ReportFilter filter_;
  Jobs jobs_;
  /// The service and the member of each watched owner.
  std::map<std::string, std::pair<std::string, std::string>> owners_;
  std::vector<model::ServiceReadiness> served_;  ///< the entries of the services that run here
  follow::ServiceSettings::Use settings_;        ///< in this round
  std::set<std::string> folders_;                ///< that these services name
  std::set<std::string> data_;                   ///< the files that the services write
  model::ReadinessReport found_;                 ///< at the last comparison
  std::chrono::milliseconds found_at_{};
  std::unique_ptr<follow::Follower> follower_;  ///< null while there is nothing to compare
  std::string follower_error_;
  std::optional<follow::CommandSocket> commands_;
  daemon::Timer round_;
  daemon::Timer comparison_;  ///< after a new profile
};

}  // namespace systole::observer
