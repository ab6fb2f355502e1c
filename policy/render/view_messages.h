#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "policy/view/view.h"

/// Sentences about a view, shared by all output formats. They contain no times and are not escaped.
namespace systole::policy::render {

/// "Node node2 is offline". `problem` must be one of `view.problems`.
std::string problem_message(const view::View& view, const view::Problem& problem);

/// The messages of the problems for which the cluster waits for a person, if they concern the whole
/// cluster, the resource with this id, or one of its members. Each names the command that helps.
std::vector<std::string> waiting_messages(const view::View& view, std::string_view resource);

/// "Move web from node1 to node2".
std::string action_message(const view::PlannedAction& action);

/// "All online nodes run Systole 0.3.0", or which nodes run which version. Empty if none is known.
std::string version_message(const view::Cluster& cluster);

/// "writes wait".
std::string_view obstacle_text(view::Obstacle obstacle);

/// "disabled", "ticket not granted".
std::string_view stop_reason_text(view::StopReason reason);

}  // namespace systole::policy::render
