#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agents/executor/shell/active_units.h"
#include "crmd/core/controller.h"
#include "crmd/shell/worker.h"
#include "crmd/survey/conditions/unit_list.h"
#include "lib/daemon/event_loop.h"

namespace systole::crmd {

/// Keeps this machine's systemd and the cluster informed of each other
/// (lib/model/start_condition.h). It lists the units for the observer, lifts the start conditions
/// of the units that the cluster does not manage, marks the addresses that it does not manage, and
/// reports the managed units that run here without a claim, or that pause or restart without an
/// order. It does not poll.
class HostWatch {
 public:
  struct Context {
    daemon::EventLoop& loop;
    const Controller& controller;
    std::string node_id;
    std::string marker_folder;
    std::string lasting_folder;
    std::function<void(Event)> deliver;
  };

  /// The objects that `context` refers to outlive this.
  explicit HostWatch(Context context);
  /// Revokes the permits of a maintenance, because the other nodes may end it without this one.
  ~HostWatch();
  HostWatch(const HostWatch&) = delete;
  HostWatch& operator=(const HostWatch&) = delete;

  /// Call it at the start and when the CIB has changed. The permits of a maintenance end before it
  /// returns, and so before the probes that follow.
  void note_change();

  /// Adds model::kMountsParameter and model::kAddressParameter where they apply.
  Operation with_group_facts(Operation operation) const;

 private:
  using Names = std::set<std::string>;

  void note_unit_change();
  void review_later();
  void review();
  void read_configuration();
  void mark_maintenance();
  void permit_unmanaged_units();
  void give_list_to_observer();
  bool is_paused(const std::string& unit) const;
  Names stray_units() const;
  Names restarting_resources() const;
  void publish(std::string_view attribute, const Names& names);

  Context context_;
  std::string configuration_version_;
  std::map<std::string, std::string> units_;  ///< by resource
  std::map<std::string, std::vector<std::string>, std::less<>> mounts_;
  std::map<std::string, std::string, std::less<>> addresses_;  ///< by health check
  observer::UnitList listed_;
  std::optional<observer::UnitList> given_list_;  ///< as the observer has it
  std::optional<Names> lifted_;       ///< the units whose permits for a maintenance exist
  bool has_lasting_permits_ = false;  ///< for this configuration
  daemon::Timer review_;
  Names restarting_;  ///< as last published
  executor::ActiveUnits active_;
  Worker worker_;  ///< for the files that are on a disk
};

}  // namespace systole::crmd
