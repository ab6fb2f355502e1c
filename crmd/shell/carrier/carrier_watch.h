#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/core/controller.h"
#include "crmd/shell/carrier/address_resources.h"
#include "crmd/shell/worker.h"
#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"
#include "lib/netlink/route_events.h"

namespace systole::crmd {

/// Watches this node's carriers for all address resources, wherever they run. It maintains the
/// attribute and the markers of lib/model/carrier.h, and clears an address's failures on this node
/// when its carrier returns. It does not poll.
class CarrierWatch {
 public:
  struct Context {
    daemon::EventLoop& loop;
    const Controller& controller;
    cluster::Cluster& cluster;
    std::string marker_folder;
    std::function<void(Event)> deliver;
  };

  /// The objects that `context` refers to outlive this.
  explicit CarrierWatch(Context context);

  /// Call it at the start and when the CIB has changed.
  void note_change();

 private:
  using Ids = std::set<std::string>;

  void review();
  void read_configuration();
  base::Result<void> subscribe();
  void survey();
  void on_survey(const base::Result<Ids>& lacking);
  void publish() const;
  void mark(const Ids& kept);
  void clear_failures(const Ids& resources) const;

  Context context_;
  std::string configuration_version_;  ///< from which `resources_` were read
  std::vector<AddressResource> resources_;
  Ids lacking_;            ///< according to the last survey
  Ids marked_;             ///< whose marker may exist
  Ids returned_;           ///< whose carrier has returned in the last few seconds
  Ids uncleared_;          ///< those of them whose failures wait for the peers to rejoin
  bool is_stale_ = false;  ///< something has changed since the last survey began
  bool is_surveying_ = false;
  bool survey_fails_ = false;
  std::optional<netlink::RouteEvents> events_;
  daemon::Watch events_watch_;
  daemon::Timer review_;
  daemon::Timer next_survey_;
  daemon::Timer last_clearing_;
  /// What the worker has posted to the loop does nothing once this is gone.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  Worker worker_;
};

}  // namespace systole::crmd
