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

}  // namespace systole::policy::view
