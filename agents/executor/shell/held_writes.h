#pragma once

#include <string>

#include "agents/executor/core/types.h"
#include "lib/model/held_writes.h"

namespace systole::executor {

/// Has a failed stop or demotion repeated if a mirror of this node has held its writes during the
/// run. Nothing can be unmounted then, and the failure would get the only complete copy fenced.
/// The repetitions last as long as the hold, and the DC does not count that time.
AgentResult excuse_held_writes(const Operation& operation, AgentResult result,
                               const std::string& marker = model::kHeldWritesMarker);

}  // namespace systole::executor
