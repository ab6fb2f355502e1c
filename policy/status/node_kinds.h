#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "policy/status/history_keys.h"
#include "policy/status/queries.h"
#include "policy/status/status.h"

/// What cannot be running on a remote node or guest, whether or not it was probed.
namespace systole::policy {

/// Whether the primitive can run on this kind of node. Fence devices and connections need a cluster
/// node, and no machine runs inside of a guest.
inline bool can_run_on_kind(const Status& status, RscId id, NodeId node) {
  const Resource& resource = status.resource(id);
  const Node& at = status.node(node);
  if (!at.is_remote_kind()) return true;
  if (resource.is_fence_device() || resource.is_remote_connection) return false;
  return !at.is_guest() || !is_guest_container(status, id);
}

/// Whether the resource has an operation on record, on any node, that satisfies `matches`.
template <typename Predicate>
bool has_operation(const Resource& resource, Predicate matches) {
  return std::ranges::any_of(resource.history, [&](const HistoryLink& record) {
    return std::ranges::any_of(record.entry->operations, matches);
  });
}

/// Whether the cluster has fenced this remote node or booted the machine of this guest, and has not
/// connected to it since. If in doubt it is false, which only makes others wait for a probe.
inline bool is_booting(const Status& status, NodeId node) {
  // A refresh can erase every trace of a connection, so an old start proves nothing.
  constexpr std::int64_t kLongestBootSeconds = 300;
  const Node& at = status.node(node);
  if (at.fenced_since_start) return true;
  const std::optional<RscId> machine = container_of_node(status, node);
  if (!machine || !at.connection) return false;
  const Resource& link = status.resource(*at.connection);
  if (!link.active_on.empty() && !link.start_pending) return false;
  // The controller resets this when the connection stops or the guest is fenced.
  if (at.state != nullptr && at.state->in_ccm == "true") return false;
  const std::int64_t now = status.snapshot->now;
  return has_operation(status.resource(*machine), [&](const model::HistoryOperation& start) {
    if (start.operation != "start") return false;
    if (start.status == op_status::kPending) return true;
    const auto is_later_stop = [&](const model::HistoryOperation& op) {
      return op.operation == "stop" && began_earlier(start, op).value_or(true);
    };
    return start.last_change.value_or(now) >= now - kLongestBootSeconds &&
           !has_operation(link, is_later_stop);
  });
}

}  // namespace systole::policy
