#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "policy/plan.h"
#include "policy/view/view.h"

/// The steps of build_view(). Only this folder uses them.
namespace systole::policy::view {

/// What the administrator has asked of a resource.
struct Intent {
  std::optional<StopReason> stop_reason;
  bool frozen = false;  ///< it has lost its ticket, and loss-policy leaves it as it is
  bool may_promote = true;
};

/// The intent for every resource, indexed by RscId.
std::vector<Intent> read_intents(const Plan& plan);
/// The tickets that have a state, then those that only constraints name.
std::vector<Ticket> list_tickets(const Status& status);

/// The primitives of the status, in configuration order.
std::vector<RscId> ordered_primitives(const Status& status);
std::vector<Resource> list_resources(const Plan& plan, const std::vector<Intent>& intents);

std::vector<Failure> list_failures(const Status& status);
std::vector<FailCount> list_fail_counts(const Status& status);
/// When a primitive reached `state`, if it is failed or stopped and its history proves the time.
std::optional<Time> state_since(const Status& status, RscId id, ResourceState state);

std::vector<PendingOperation> list_pending_operations(const Status& status);
std::vector<PlannedAction> list_planned_actions(const Plan& plan, const model::Waits& waits);

/// Adds what the online nodes say about their links, disks and clocks. `view` has its nodes.
void add_node_warnings(const Status& status, View& view);

/// Sets Resource::lacks_standby. `view` has its resources.
void mark_missing_standbys(const Plan& plan, View& view);

std::vector<MirrorCopy> list_mirror_copies(const std::vector<Node>& nodes);
/// Whether the file system on this copy completes no write.
bool blocks_writes(const MirrorCopy& copy);

/// Sets Resource::obstacle, View::unserved_directors and View::disputed_addresses. `view` has its
/// nodes, resources and copies.
void mark_obstacles(const Plan& plan, View& view);

/// Sets View::services and Resource::service. `view` has its resources.
void add_services(const Status& status, View& view);

inline bool lacks_fence_device(const Status& status) {
  return status.options.fencing_enabled && !status.fencing_possible;
}

/// The last second of the year 9999. The snapshot reader turns every later time into this one.
inline constexpr std::int64_t kLatestTime = 253'402'300'799;

/// Nothing for 0, which the CIB writes for an unknown time, and for a number that is not a date.
inline std::optional<Time> recorded_time(std::optional<std::int64_t> seconds) {
  if (!seconds || *seconds <= 0 || *seconds >= kLatestTime) return std::nullopt;
  return Time(std::chrono::seconds(*seconds));
}

inline std::optional<std::string> unless_empty(std::string_view text) {
  if (text.empty()) return std::nullopt;
  return std::string(text);
}

}  // namespace systole::policy::view
