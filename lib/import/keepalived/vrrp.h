#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/import/keepalived/routes.h"
#include "lib/import/keepalived/trackers.h"
#include "lib/import/resources.h"

namespace systole::importer {

/// The priority of the node that owns the addresses. No weight changes it.
inline constexpr int kOwnerPriority = 255;

/// A script that keepalived runs when a state changes.
struct Notification {
  /// master, backup, fault or stop.
  std::string state{};
  Words command{};
  /// keepalived appends the priority to the arguments of `notify`. This is the configured one of
  /// the instance, or 0 for a sync group.
  std::optional<int> priority{};
};

/// What moves as one on one node: a VRRP instance, or all instances of a sync group.
struct VrrpUnit {
  Directive origin{};
  std::string name{};
  int priority = 100;
  bool preempts = true;
  std::vector<FloatingAddress> addresses{};
  std::vector<RoutingEntry> routing{};
  std::vector<Tracker> trackers{};
  std::vector<Notification> notifications{};
};

struct VrrpSetup {
  std::vector<VrrpUnit> units{};
  /// The virtual_router_id of each instance, by its name.
  std::map<std::string, int> router_ids{};
  /// The longest time after which an instance declares the master dead.
  std::optional<Duration> dead_time{};
  /// The address from which this node sends unicast advertisements, if it does.
  std::string own_address{};
  /// The old directive lvs_sync_daemon_interface, in the form of lvs_sync_daemon.
  std::optional<Directive> sync_daemon{};
};

/// Takes the instances, the sync groups and what they track from `top`, the directives of the file.
VrrpSetup read_vrrp(Conversion& conversion, Block& top, const KeepalivedGlobals& globals);

}  // namespace systole::importer
