#pragma once

#include <string>
#include <vector>

#include "policy/plan.h"
#include "policy/view/view.h"

namespace systole::policy::view {

/// What a node reports about the configuration on its disk. No plan depends on it, so it is not
/// part of the snapshot.
struct NodeStorage {
  std::string node_id;  ///< the id of its node_state
  std::vector<std::string> conflict_files;
  std::string disk_error;  ///< empty while the node can write
};

/// The state that `plan` starts from, and the changes that it contains. `waits` are those that the
/// DC shows in the status section.
View build_view(const Plan& plan, const std::vector<NodeStorage>& storage = {},
                const model::Waits& waits = {});

/// Whether a node is unclean, or is about to be fenced or unfenced.
bool awaits_fencing(const View& view);

/// Adds those of the failures that concern such a node. The CIB does not have them.
void add_failed_fencings(const std::vector<FailedFencing>& failures, View& view);

/// Marks nodes, by name, that no device could fence.
void add_fence_obstacles(const std::map<std::string, std::string>& obstacles, View& view);

/// For a view of a CIB of which access control hides a part: withdraws the plan, and everything
/// that was concluded from the absence of an element.
void mark_as_partial(View& view);

}  // namespace systole::policy::view
