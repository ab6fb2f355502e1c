#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "lib/model/snapshot.h"
#include "policy/status/status.h"

/// Matches node entries with node states. One name is one node, in any spelling: fencing goes by
/// name, so a stale entry or a foreign id must not make a second, unclean node of a healthy one.
namespace systole::policy {

struct NodeIdentity {
  model::Text name;
  model::Text id;
  NodeKind kind = NodeKind::kCluster;
  const model::NodeConfig* config = nullptr;  ///< the entry whose attributes count; never null
  const model::NodeState* state = nullptr;    ///< null: the node was not seen
};

/// The configured nodes, in the order of their first entries. They point into `snapshot`.
std::vector<NodeIdentity> identify_nodes(const model::Snapshot& snapshot);

/// The node that `state` describes. Nothing if there is none, or if it has a newer state.
std::optional<NodeId> node_of_state(const Status& status, const model::NodeState& state);

/// Whether a controller has run on a node of this name, so that no resource can define it as a
/// remote or guest node.
bool is_seen_cluster_node(const Status& status, model::Text name);

/// Since when a node is in the membership: 0 for not, -1 for unknown. Older records hold a boolean
/// in place of the time; `now` stands for true.
std::int64_t membership_time(model::Text text, std::int64_t now);

/// The same for its controller; 0 also for unknown.
std::int64_t process_time(model::Text text);

}  // namespace systole::policy
