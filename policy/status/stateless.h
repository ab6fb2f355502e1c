#pragma once

#include <optional>
#include <vector>

#include "policy/status/status.h"

/// Resources with the meta-attribute `stateless`. They share no data, so they may run in several
/// partitions at once and are recovered without fencing (decision 0047).
namespace systole::policy {

/// Whether the resource has the meta-attribute and is of a kind to which it applies. It does not
/// apply to collectives, clone instances, mounts, fence devices, remote connections, guest machines
/// and resources that migrate live. A cloned health check is an exception.
bool is_declared_stateless(const Resource& resource);

/// Whether the declaration is in effect. `requires=fencing` overrides it.
bool is_stateless(const Resource& resource);

/// Whether the resource is stateless, or is an instance of a clone with `stateless=true` and
/// `requires=nothing`, such as a balancer that serves a stateless address.
bool needs_no_fence_device(const Resource& resource);

/// Whether there is a stateless resource, and all other primitives are fence devices.
bool has_only_stateless_services(const Status& status);

/// Whether the cluster leaves the primitive alone because it has no fence device.
bool awaits_fence_device(const Status& status, const Resource& primitive);

/// Whether the plan ignores the record of a stateless resource, because the node is out of reach.
bool is_abandoned_on(const Status& status, const Resource& resource, NodeId node);

/// Where the primitive is active, not counting a takeover from a node that has not been fenced.
/// Both sides of a split get the same answer.
std::vector<NodeId> nodes_before_split(const Status& status, RscId id);

/// Whether the resource or its health check has a failure on the node that requires a stop there.
bool has_failed_on(const Status& status, RscId id, NodeId node);

/// Whether the resource is stateless, and its copy on `target` stays while other copies stop.
bool keeps_copy_on(const Resource& resource, std::optional<NodeId> target);

/// The node of the working copy that has run longest, if a stateless resource has several copies.
std::optional<NodeId> node_of_oldest_copy(const Status& status, RscId id);

}  // namespace systole::policy
