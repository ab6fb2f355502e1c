#pragma once

#include "agents/native/common/agent.h"

namespace systole::lvs {

/// ocf:systole:lvs. Its start runs the calling program as the checker (director/director.h).
const native::Agent& agent();

}  // namespace systole::lvs
