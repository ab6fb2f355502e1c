#pragma once

#include "policy/status/status.h"

/// Reads the attributes of lib/model/spared_nodes.h. A status without them is planned as in
/// Pacemaker.
namespace systole::policy {

/// Whether the node has stopped cleanly and has left services running. It then counts as being in
/// maintenance.
bool has_kept_services(const Node& node);

/// Whether a failed stop of the primitive on the node blocks it, where the default is a fencing.
bool is_stop_spared(const Status& status, RscId id, NodeId node);

/// Whether such a stop blocks a primitive that has never worked, and whose agent refuses its
/// parameters. Nothing of it runs then.
bool is_blocked_mistake(const Status& status, RscId id, NodeId node);

}  // namespace systole::policy
