#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lib/history/instance_log.h"
#include "lib/history/source.h"

namespace systole::history {

/// Where the time of an outage went. The phases of an outage that has ended add up to its length.
struct Phases {
  Milliseconds detect{};  ///< until the cluster knew of the failure
  Milliseconds decide{};  ///< until the DC had a plan
  Milliseconds fence{};   ///< until the last fencing had succeeded
  Milliseconds start{};   ///< until the resource ran again; this includes stops and dependencies
};

/// A time in which a resource served nowhere, or in which no instance of it was promoted. Where a
/// planned outage turns into an unplanned one or the other way round, a new one begins.
struct Outage {
  std::string resource;
  bool promoted_role = false;  ///< it is about the promoted role only
  bool planned = false;        ///< an administrator or a rule caused it, rather than a failure
  std::string node{};          ///< where the resource ran before
  EventId event{};             ///< with which it began
  Time begin{};
  std::optional<Time> end{};     ///< absent while it lasts
  Phases phases{};               ///< set by group_incidents()
  bool given_up = false;         ///< it ended because the resource was deleted or disabled
  bool follows_unknown = false;  ///< it may have begun earlier, in a time that nobody observed
};

/// The past of one resource, or of its promoted role: when its instances ran, and whether it was
/// meant to run while they did not.
class ServiceLog {
 public:
  /// Something that changes how a downtime counts.
  enum class Turn : std::uint8_t {
    kStarted,  ///< a start has succeeded, so the resource is configured and enabled
    kFails,  ///< a failure keeps it from starting, so a planned outage goes on as an unplanned one
    kMayFail,  ///< the same, unless kReprieved follows
    kReprieved,
    kDisabled,  ///< Occasion::node names the resource whose setting it is; empty for the cluster
    kEnabled,   ///< the same setting is withdrawn
    kDeleted,
    kAdded,
    kUnwatched,   ///< maintenance has ended its monitors; Occasion::node names whose setting it is
    kWatched,     ///< the same setting is withdrawn
    kMonitored,   ///< a recurring monitor has begun, so no maintenance is in effect
    kObstructed,  ///< it runs on Occasion::node, but cannot serve
    kServes,      ///< that obstacle is gone
  };
  struct Summary {
    std::vector<Outage> outages;  ///< in ascending order
    /// It may lie within an outage. Here and in `deleted`, a period that lasts ends at kLatest.
    Coverage unknown;
    std::vector<Period> deleted;

    bool is_deleted() const { return !deleted.empty() && deleted.back().end == kLatest; }
  };

  ServiceLog(std::string resource, bool promoted_role, Time added_at)
      : resource_(std::move(resource)), promoted_role_(promoted_role), instances_(added_at) {}

  InstanceLog& instances() { return instances_; }
  const InstanceLog& instances() const { return instances_; }
  /// Turns are added in the order of their times.
  void add(Turn turn, Occasion occasion) { turns_.emplace_back(turn, std::move(occasion)); }
  /// Forgets a deletion that no addition has followed.
  void revoke_deletion();

  Summary summary() const;

 private:
  std::string resource_;
  bool promoted_role_;
  InstanceLog instances_;
  std::vector<std::pair<Turn, Occasion>> turns_;
};

}  // namespace systole::history
