#pragma once

#include <string>
#include <vector>

#include "agents/native/common/call.h"

namespace systole::lvs {

/// Sets the node attribute of lib/model/balancer_report.h, or deletes it if `services` is empty.
/// A failure is only logged: the controller may be restarting, and the next monitor tries again.
void publish_unserved(const native::Call& call, const std::vector<std::string>& services);

}  // namespace systole::lvs
