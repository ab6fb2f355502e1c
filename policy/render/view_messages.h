#pragma once

#include <string>
#include <string_view>

#include "policy/view/view.h"

/// Sentences about a view, shared by all output formats. They contain no times and are not escaped.
namespace systole::policy::render {

/// What the copy's report adds to its state: "primary, 40 % free". Empty without a report.
std::string mirror_notes(const view::MirrorCopy& copy);

/// One sentence that names the witness, without a final period. Empty if there is none.
std::string witness_summary(const view::View& view);

/// "Move web from node1 to node2".
std::string action_message(const view::PlannedAction& action);

/// "All online nodes run Systole 0.3.0", or which nodes run which version. Empty if none is known.
std::string version_message(const view::Cluster& cluster);

/// "writes are held".
std::string_view obstacle_text(view::Obstacle obstacle);

/// "disabled", "ticket not granted".
std::string_view stop_reason_text(view::StopReason reason);

}  // namespace systole::policy::render
